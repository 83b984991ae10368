using System.Runtime.InteropServices;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Watching;

/// <summary>Tests that under any fault, <c>watch --forever</c> prints each change exactly once and in order, or reports the gap.</summary>
[Trait("Tier", "Integration")]
public sealed class WatchFaultTests
{
    private const int HistoryCapacity = 1000; // The size of a server's event history.

    private static readonly ServerProgram Server = ServerProgram.Netcd(typeof(WatchFaultTests).Assembly);

    [Fact]
    public Task Changes_during_a_disconnect_are_printed_after_reconnecting() => RunWithDisconnectAsync(
        whileDisconnected: client => WriteAsync(client, 1, 2, 3),
        afterwards: async (client, watch) =>
        {
            await WriteAsync(client, 4);

            await ExpectAsync(watch, 1, 2, 3, 4);
        });

    [Fact]
    public async Task A_server_restart_loses_and_repeats_no_event()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Path };
        using var client = CreateClient(options.ClientUrl);
        using var first = await ServerProcess.StartAsync(Server, options);
        using var watch = await StartWatchAsync(client, options.ClientUrl);
        await WriteAsync(client, 1, 2);

        await first.KillAsync();
        using var second = await ServerProcess.StartAsync(Server, options);
        await WriteAsync(client, 3, 4);

        await ExpectAsync(watch, 1, 2, 3, 4);
    }

    [Fact]
    public async Task The_watch_resumes_after_a_leader_failover()
    {
        using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(Server, members: 3));
        var leader = await cluster.LeaderAsync();
        var others = cluster.Members.Except([leader]).Select(static member => member.Options.ClientUrl).ToArray();
        using var client = CreateClient(others);
        using var watch = await StartWatchAsync(client, string.Join(',', [leader.Options.ClientUrl, .. others]));
        await WriteAsync(client, 1, 2);

        await leader.KillAsync();
        await cluster.LeaderAsync();
        await WriteAsync(client, 3, 4);

        await ExpectAsync(watch, 1, 2, 3, 4);
    }

    [Fact]
    public Task Events_lost_from_the_history_are_reported() => RunWithDisconnectAsync(
        whileDisconnected: client => Parallel.ForEachAsync(
            Enumerable.Range(0, HistoryCapacity + 100),
            new ParallelOptions { MaxDegreeOfParallelism = 50 },
            async (number, _) => await client.Keys.SetAsync($"/other/{number % 10}", "x", CancellationToken.None)),
        afterwards: async (client, watch) =>
        {
            await Poll.UntilAsync("the loss is shown", () => watch.Errors.Contains("The cluster cleared events", StringComparison.Ordinal));
            await WriteAsync(client, 1, 2);

            await ExpectAsync(watch, 1, 2);
        });

    /// <summary>Disconnects the watch, but not the client, while the first action runs.</summary>
    private static async Task RunWithDisconnectAsync(
        Func<NetcdClient, Task> whileDisconnected, Func<NetcdClient, ChildProcess, Task> afterwards)
    {
        using var directory = new TemporaryDirectory();
        using var server = await ServerProcess.StartAsync(Server, new ServerOptions { DataDir = directory.Path });
        using var relay = new TcpRelay(server.Options.ClientPort);
        using var client = CreateClient(server.Options.ClientUrl);
        using var watch = await StartWatchAsync(client, relay.Url);
        await relay.CutAsync();
        await whileDisconnected(client);
        relay.Restore();
        await afterwards(client, watch);
    }

    private static NetcdClient CreateClient(params string[] urls) => new(new NetcdClientOptions
    {
        Endpoints = [.. urls.Select(url => new Uri(url))],
        ConnectTimeout = Poll.Deadline,
        RequestTimeout = Poll.Deadline,
    });

    /// <summary>Starts the command and waits until its watch is established. The first events have the value 0.</summary>
    private static async Task<ChildProcess> StartWatchAsync(NetcdClient client, string endpoints)
    {
        var watch = NetcdctlProcess.Start(["--no-sync", "--endpoints", endpoints, "watch", "--forever", "/watched"]);
        await Poll.UntilAsync(
            "the watch shows an event",
            async () =>
            {
                Assert.False(watch.HasExited, watch.Errors);
                await client.Keys.SetAsync("/watched", "0");
                return watch.Output.Length > 0 ? watch.Output : null;
            },
            explain: () => watch.Errors);
        return watch;
    }

    private static async Task WriteAsync(NetcdClient client, params int[] values)
    {
        foreach (var value in values)
        {
            await Poll.UntilAsync("the cluster takes a write", () => TryWriteAsync(client, value), explain: () => "");
        }
    }

    /// <summary>Returns null only if the write was definitely not applied, so that each value is written exactly once.</summary>
    private static async Task<KeyAnswer?> TryWriteAsync(NetcdClient client, int value)
    {
        try
        {
            return await client.Keys.SetAsync("/watched", $"{value}");
        }
        catch (NetcdException error) when (!error.MayBeDone)
        {
            return null;
        }
    }

    private static async Task ExpectAsync(ChildProcess watch, params int[] values)
    {
        string Printed() =>
            string.Join(' ', watch.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).SkipWhile(line => line == "0"));
        var last = $"{values[^1]}";
        await Poll.UntilAsync(
            $"the watch shows {last}",
            () => Task.FromResult(Printed().EndsWith(last, StringComparison.Ordinal) ? last : null),
            explain: () => $"{watch.Output}\n{watch.Errors}");
        Assert.Equal(string.Join(' ', values), Printed());
        watch.Signal(PosixSignal.SIGINT);
        Assert.Equal(0, await watch.WaitForExitAsync());
    }
}
