using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Netcd.Client.V3;
using Netcd.Extensions.Configuration;
using Netcd.Testing;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Configuration;

/// <summary>An optional provider without an error callback writes an outage to standard error.</summary>
public sealed class OutageReportTests
{
    [Fact]
    public async Task An_outage_and_its_end_are_written_once_for_each_API()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.Members[0].KillAsync();
        var (original, errors) = (Console.Error, new LineWriter());
        Console.SetError(errors);
        try
        {
            var timeout = TimeSpan.FromMilliseconds(100);
            using var configuration = (ConfigurationRoot)new ConfigurationBuilder()
                .AddNetcd("/two", options => (options.Client, options.Optional) = (new() { Endpoints = cluster.Endpoints }, true))
                .AddNetcdV3("/three/", options =>
                {
                    options.Client = new NetcdV3ClientOptions { Endpoints = cluster.Endpoints, RequestTimeout = 10 * timeout };
                    (options.Optional, options.LoadTimeout) = (true, timeout);
                })
                .Build();
            string[] subjects = [$"/two at {cluster.ConnectionString}", $"/three/ at {cluster.ConnectionString}"];
            Assert.All(subjects, subject => Assert.Equal(1, errors.Count($"{subject} cannot be read")));

            await cluster.Members[0].StartAsync();

            await Poll.UntilAsync("both recover", () => subjects.All(subject => errors.Count($"{subject} is up to date again") > 0));
            Assert.All(subjects, subject => Assert.Equal(1, errors.Count($"{subject} cannot be read")));
        }
        finally
        {
            Console.SetError(original);
        }
    }

    private sealed class LineWriter : StringWriter
    {
        private readonly ConcurrentQueue<string> _lines = new();

        public int Count(string text) => _lines.Count(line => line.Contains(text, StringComparison.Ordinal));

        public override void WriteLine(string? value) => _lines.Enqueue(value ?? "");
    }
}
