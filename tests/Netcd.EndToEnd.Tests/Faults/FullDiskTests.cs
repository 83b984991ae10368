using Netcd.TestKit.Clusters;
using Netcd.TestKit.Disks;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Faults;

/// <summary>A real file system fills up under load.</summary>
[Trait("Tier", "System")]
public sealed class FullDiskTests(ITestOutputHelper output)
{
    private const int Writers = 16;
    private const int FileSystemMegabytes = 48;
    private const int BallastMegabytes = 24;
    private const int FailuresPerWriter = 3;
    private const string Patient = "--command-timeout=60s";

    private readonly V3CounterWriter _v3Writer = new(number: 1, valueBytes: 2000);

    [Fact]
    public async Task Writes_fail_clearly_reads_work_and_freeing_space_restores_writes_without_a_restart()
    {
        using var small = new MountedDisk(FileSystemMegabytes);
        small.Occupy(BallastMegabytes);
        var options = new ServerOptions { DataDir = small.Child("data"), SnapshotCount = 200 };
        V2CounterWriter[] writers = [.. Enumerable.Range(0, Writers).Select(number => new V2CounterWriter(number, valueBytes: 2000))];
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);
        await FillAsync(server, writers);

        small.Free();
        await WriteAgainAsync(server, writers);
        await server.KillAsync();
        using var restarted = await ServerProcess.StartAsync(TestServers.Netcd, options);

        await AssertKeptAsync(restarted, writers);
    }

    [Fact]
    public async Task A_member_killed_on_a_full_disk_loses_nothing_and_recovers_once_there_is_space()
    {
        using var small = new MountedDisk(FileSystemMegabytes);
        small.Occupy(BallastMegabytes);
        var options = new ServerOptions { DataDir = small.Child("data"), SnapshotCount = 200 };
        V2CounterWriter[] writers = [.. Enumerable.Range(0, Writers).Select(number => new V2CounterWriter(number, valueBytes: 2000))];
        using (var server = await ServerProcess.StartAsync(TestServers.Netcd, options))
        {
            await FillAsync(server, writers);
            await server.KillAsync();
        }

        small.Free();
        using var restarted = await ServerProcess.StartAsync(TestServers.Netcd, options);

        await AssertKeptAsync(restarted, writers);
        await WriteAgainAsync(restarted, writers);
    }

    [Fact]
    public async Task A_full_member_of_three_disconnects_its_clients_and_still_names_the_cause()
    {
        using var cluster = await ProcessCluster.StartAsync(
            ProcessClusterOptions.Of(TestServers.Netcd, members: 3) with { MountDisk = static _ => new MountedDisk(megabytes: 200) });
        var leader = await cluster.LeaderAsync();
        var full = (await cluster.FollowersAsync())[0];
        using var idle = await full.Running.ConnectAsync();
        var read = V3Gateway.Request("kv/range", """{"key":"aw==","serializable":true}""");
        await idle.ExchangeAsync(read);

        await cluster.FillDiskAsync(full);
        await full.WaitForLogAsync("guard full_disk is acting");

        await Assert.ThrowsAnyAsync<IOException>(() => idle.ExchangeAsync(RawRequest.Create("GET", "/version", headers: [], body: null)));
        await Assert.ThrowsAnyAsync<IOException>(() => full.SendAsync(read));
        await Assert.ThrowsAnyAsync<IOException>(() => full.GetAsync("/v2/keys/"));
        Assert.Equal(0, (await RunAsync($"{full.Options.ClientUrl},{leader.Options.ClientUrl}", "put", "k", "v", Patient)).Status);
        Assert.Contains("until there is space", (await full.GetAsync("/readyz?verbose")).Body, StringComparison.Ordinal);
        Assert.Contains("its disk is full", (await RunAsync(full.Options.ClientUrl, "doctor")).Output, StringComparison.Ordinal);

        full.Disk!.Free(); // It has one, by MountDisk.
        await full.WaitForLogAsync("accepts clients again");
        await full.WaitUntilHealthyAsync();
        await full.PutV3Async("k", "again");

        static Task<ChildProcess.ExitResult> RunAsync(string endpoints, params string[] command) => ChildProcess.RunAsync(
            ServerProgram.Netcdctl(typeof(FullDiskTests).Assembly), ["--endpoints", endpoints, .. command],
            new Dictionary<string, string>());
    }

    [Fact]
    public async Task A_start_on_a_full_disk_logs_the_cause_and_the_fix()
    {
        using var small = new MountedDisk(megabytes: 1);
        File.WriteAllBytes(small.Child("ballast"), new byte[1020 * 1024]);
        using var server = ServerProcess.Launch(TestServers.Netcd, new ServerOptions { DataDir = small.Child("data") });

        Assert.Equal(1, await server.WaitForExitAsync());

        output.WriteLine(server.Log);
        await Poll.UntilLoggedAsync("no space left on device", () => server.Log);
        await Poll.UntilLoggedAsync("Free some space", () => server.Log);
    }

    /// <summary>Writes until every writer has failed a few times. Checks that reads still work.</summary>
    private async Task FillAsync(ServerProcess server, V2CounterWriter[] writers)
    {
        using var stop = new CancellationTokenSource();
        var writing = Task.WhenAll(
            writers.Select(writer => writer.WriteAsync(server.Options.ClientPort, mayWrite: () => true, stop.Token)));
        var v3Writing = _v3Writer.WriteAsync(server.Options.ClientPort, mayWrite: () => true, stop.Token);
        await Poll.UntilAsync(
            "the disk is full",
            () => (writers.All(writer => writer.Failures >= FailuresPerWriter) && _v3Writer.Failures >= FailuresPerWriter)
                || server.HasExited);
        Assert.False(server.HasExited, server.Log);
        await AssertKeptAsync(server, writers);

        // Purging an old snapshot frees space for a few more writes.
        await Poll.UntilAsync(
            "/health is false",
            async () => await server.GetAsync("/health") is { Status: 503, Body: "{\"health\":\"false\"}" or "{\"health\":\"false\"}\n" }
                ? "yes"
                : null,
            () => server.Log);
        await Poll.UntilAsync(
            "the gauge is 1",
            async () => (await server.GetAsync("/metrics")).Body.Contains("\nnetcd_server_refuses_writes 1\n", StringComparison.Ordinal)
                ? "yes"
                : null,
            () => server.Log);
        await stop.CancelAsync();
        await writing;
        await v3Writing;
        Assert.Contains("no space left", _v3Writer.LastFailure, StringComparison.Ordinal);
        foreach (var writer in writers)
        {
            Assert.Equal(500, writer.LastFailure?.Status);
            Assert.Contains("no space left", writer.LastFailure?.Body, StringComparison.Ordinal);
        }

        output.WriteLine($"{writers.Sum(writer => writer.Acknowledged.Count)} writes of 2 kB, then: {writers[0].LastFailure?.Body}");
    }

    private static async Task WriteAgainAsync(ServerProcess server, V2CounterWriter[] writers)
    {
        var before = writers.Select(writer => writer.Acknowledged.Count).ToArray();
        using var stop = new CancellationTokenSource();
        var writing = Task.WhenAll(
            writers.Select(writer => writer.WriteAsync(server.Options.ClientPort, mayWrite: () => true, stop.Token)));
        await Poll.UntilAsync(
            "all writers write again",
            () => writers.Zip(before).All(pair => pair.First.Acknowledged.Count > pair.Second) || server.HasExited);
        await stop.CancelAsync();
        await writing;
        Assert.False(server.HasExited, server.Log);
    }

    private async Task AssertKeptAsync(ServerProcess server, V2CounterWriter[] writers)
    {
        using var connection = await server.ConnectAsync();
        foreach (var writer in writers)
        {
            await writer.AssertKeptAsync(connection);
        }

        await _v3Writer.AssertKeptAsync(connection);
    }
}
