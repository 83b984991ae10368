using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Lifecycle;

/// <summary>What an operator sees when the data directory cannot be used: one line that names it and says what to do.</summary>
public sealed class DataDirectoryErrorTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    private string DataDir => _directory.Child("data");

    [Fact]
    public async Task A_directory_locked_by_another_server_is_reported()
    {
        using var first = await ServerProcess.StartAsync(TestServers.Netcd, Options());

        FailedStart.AssertErrors(await RunAsync(), status: 1, LockedLine("member"));
        Assert.Equal(200, (await first.GetAsync("/v2/keys/")).Status);
    }

    [Fact]
    public async Task A_directory_locked_by_a_real_etcd_is_reported()
    {
        using var first = await ServerProcess.StartAsync(TestServers.Etcd, Options());

        FailedStart.AssertErrors(await RunAsync(), status: 1, LockedLine("member/wal/0000000000000000-0000000000000000.wal"));
    }

    [Fact]
    public async Task A_data_directory_that_is_a_file_is_reported()
    {
        await File.WriteAllTextAsync(DataDir, "not a directory");

        FailedStart.AssertErrors(
            await RunAsync(),
            status: 1,
            $"C | etcdmain: Data directory: {DataDir} is a file, not a directory. " +
            "Move it away or choose another --data-dir.");
    }

    [Fact]
    public async Task A_directory_with_both_member_and_proxy_data_is_reported()
    {
        Directory.CreateDirectory(Path.Combine(DataDir, "member"));
        Directory.CreateDirectory(Path.Combine(DataDir, "proxy"));

        FailedStart.AssertErrors(
            await RunAsync(),
            status: 1,
            $"C | etcdmain: Data directory: {DataDir} holds both a member and a proxy directory. " +
            "Move away the one that is not in use.");
    }

    [Fact]
    public async Task A_corrupt_WAL_is_reported()
    {
        using (var server = await ServerProcess.StartAsync(TestServers.Netcd, Options()))
        {
            await server.KillAsync();
        }

        var segment = Directory.GetFiles(Path.Combine(DataDir, "member", "wal"), "*.wal").Single();
        await using (var file = new FileStream(segment, FileMode.Open))
        {
            file.Seek(60, SeekOrigin.Begin);
            var value = file.ReadByte();
            file.Seek(60, SeekOrigin.Begin);
            file.WriteByte((byte)~value);
        }

        var result = await RunAsync();

        Assert.Equal(1, result.Status);
        var line = Assert.Single(FailedStart.ErrorLines(result)); // The details of the corruption depend on random IDs.
        Assert.StartsWith($"C | etcdmain: WAL {segment} is damaged at byte ", line, StringComparison.Ordinal);
        Assert.EndsWith(
            "The file was not changed. Run \"netcdctl recover\" or, if it has peers, remove this member from its " +
            "cluster and add it again with an empty directory. \"netcdctl recover\" compares all copies, and gives the steps. " +
            "This member has no peers and no --backup-url. To save what is sound, " +
            $"stop it and run: netcdctl repair --salvage --data-dir {DataDir}",
            line,
            StringComparison.Ordinal);
    }

    private Task<ChildProcess.ExitResult> RunAsync() => FailedStart.RunAsync(Options().Arguments());

    private string LockedLine(string name) =>
        $"C | etcdmain: Data directory: {Path.Combine(DataDir, name)} is locked by another process. " +
        "Stop the etcd or netcd that uses it, or choose another --data-dir.";

    private ServerOptions Options() => new() { DataDir = DataDir };
}
