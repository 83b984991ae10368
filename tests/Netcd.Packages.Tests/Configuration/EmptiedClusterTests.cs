using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Extensions.Configuration;
using Netcd.Testing;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Configuration;

/// <summary>Settings outlast a cluster that comes back empty, but not their deletion.</summary>
public sealed class EmptiedClusterTests : IDisposable
{
    private readonly ConcurrentQueue<Exception> _errors = new();
    private readonly TemporaryDirectory _directory = new();

    private string LastGood => _directory.Child("good.json");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public async Task The_program_and_its_file_keep_the_settings_until_a_key_is_written(int api)
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await WriteOldSettingsAsync(cluster, api);
        using var running = Build(cluster, api);
        await PutAsync(cluster, api, "/app/db", "orders");
        await Poll.UntilAsync("the watch runs", () => running["db"] == "orders");

        await EmptyAsync(cluster);
        await UntilLossIsReportedAsync();
        using (var started = Build(cluster, api))
        {
            Assert.Equal(("orders", "orders"), (running["db"], started["db"]));
        }

        await PutAsync(cluster, api, "/app/new", "1");
        await Poll.UntilAsync("the new settings arrive", () => running["new"] == "1" && running["db"] is null);
        await (api == 2 ? cluster.CreateClient().Keys.DeleteAsync("/app/new") : (Task)cluster.CreateV3Client().DeleteAsync("/app/new"));
        await Poll.UntilAsync("the deletion takes effect", () => running["new"] is null);
        Assert.Equal("{}", await File.ReadAllTextAsync(LastGood));
    }

    [Theory]
    [InlineData(true, "19")]
    [InlineData(false, null)]
    public async Task A_start_tells_a_busy_new_cluster_from_a_deletion(bool isEmptied, string? expected)
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await WriteOldSettingsAsync(cluster, api: 3);
        Build(cluster, api: 3).Dispose();

        await (isEmptied ? EmptyAsync(cluster) : cluster.V3Client.DeleteAsync("/app/db"));
        var writer = cluster.CreateV3Client();
        await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => writer.PutAsync("/other", "")));
        using var started = Build(cluster, api: 3);

        Assert.Equal(expected, started["db"]);
    }

    [Fact]
    public async Task A_restart_between_the_listing_and_the_watch_is_noticed()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await WriteOldSettingsAsync(cluster, api: 3);
        var gate = new WatchGate();
        using var running = Build(cluster, api: 3, gate.Wrap);
        await gate.Reached.Task.WaitAsync(Poll.Deadline);

        await EmptyAsync(cluster);
        gate.Open.SetResult();
        await UntilLossIsReportedAsync();
        Assert.Equal("19", running["db"]);
        await PutAsync(cluster, api: 3, "/app/db", "new");

        await Poll.UntilAsync("the new setting arrives", () => running["db"] == "new");
    }

    private static async Task WriteOldSettingsAsync(NetcdTestCluster cluster, int api)
    {
        for (var value = 0; value < 20; value++)
        {
            await (api == 2 ? cluster.Client.Keys.SetAsync("/app/db", $"{value}") : (Task)cluster.V3Client.PutAsync("/app/db", $"{value}"));
        }
    }

    /// <summary>A new client has no connection to the member's former process.</summary>
    private static Task PutAsync(NetcdTestCluster cluster, int api, string key, string value) =>
        api == 2 ? cluster.CreateClient().Keys.SetAsync(key, value) : cluster.CreateV3Client().PutAsync(key, value);

    private static async Task EmptyAsync(NetcdTestCluster cluster)
    {
        await cluster.Members[0].KillAsync();
        Directory.Delete(cluster.Members[0].DataDirectory, recursive: true);
        await cluster.Members[0].StartAsync();
    }

    private Task UntilLossIsReportedAsync() => Poll.UntilAsync(
        "the loss is reported", () => _errors.Any(error => error.Message.Contains("come back without the keys", StringComparison.Ordinal)));

    private ConfigurationRoot Build(NetcdTestCluster cluster, int api, Func<HttpMessageHandler, HttpMessageHandler>? wrap = null) =>
        (ConfigurationRoot)(api == 2
            ? new ConfigurationBuilder().AddNetcd("/app/", options =>
            {
                options.Client = new NetcdClientOptions { Endpoints = cluster.Endpoints };
                (options.LastGoodFile, options.LoadTimeout, options.OnError) = (LastGood, Poll.Deadline, _errors.Enqueue);
            })
            : new ConfigurationBuilder().AddNetcdV3("/app/", options =>
            {
                options.Client = new NetcdV3ClientOptions { Endpoints = cluster.Endpoints, Wrap = wrap };
                (options.LastGoodFile, options.LoadTimeout, options.OnError) = (LastGood, Poll.Deadline, _errors.Enqueue);
            })).Build();
}
