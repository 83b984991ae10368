using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>A shared fixture: the data directory of a netcd with v2 and v3 keys, and the copies taken while it ran.</summary>
public sealed class V3BackupFixture : IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();

    /// <summary>The data directory, as left by SIGKILL.</summary>
    public string Data => _directory.Child("data");

    /// <summary>The result of <c>netcdctl backup</c>.</summary>
    public string Backup => _directory.Child("backup");

    /// <summary>The result of <c>etcdctl snapshot save</c>.</summary>
    public string Snapshot => _directory.Child("snapshot.db");

    /// <summary>The member's v3 state, as returned by <see cref="ReadAsync"/>.</summary>
    public string Keys { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        var options = new ServerOptions { DataDir = Data, SnapshotCount = 6 };
        using var server = await StartAsync(options);
        await EtcdctlV3.RunAsync(options, "lease", "grant", "3600");
        var lease = (await EtcdctlV3.RunAsync(options, "lease", "list")).Trim().Split('\n')[^1];
        await EtcdctlV3.RunAsync(options, "put", "leased", "1", $"--lease={lease}");
        foreach (var value in (string[])["red", "green", "blue"])
        {
            await EtcdctlV3.RunAsync(options, "put", "colour", value);
        }

        await EtcdctlV3.RunAsync(options, "compaction", "3");
        await EtcdctlV3.RunAsync(options, "put", "gone", "1");
        Assert.Equal(0, (await Netcdctl.RunAsync(["--endpoints", options.ClientUrl, "set", "/shape", "round"], "")).ExitCode);
        await EtcdctlV3.RunAsync(options, "del", "gone");
        Keys = await ReadAsync(options);
        Assert.Contains("blue", Keys, StringComparison.Ordinal);
        var backup = await Netcdctl.RunAsync(["backup", "--data-dir", Data, "--backup-dir", Backup], "");
        Assert.True(backup.ExitCode == 0, backup.ToString());
        await EtcdctlV3.RunAsync(options, "snapshot", "save", Snapshot);
        await server.KillAsync();
    }

    public ValueTask DisposeAsync()
    {
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Reads all keys, the lease ID, and etcd's hash of all revisions.</summary>
    public static async Task<string> ReadAsync(ServerOptions server) =>
        await EtcdctlV3.RunAsync(server, "get", "", "--prefix")
        + await EtcdctlV3.RunAsync(server, "lease", "list")
        + (await EtcdctlV3.RunAsync(server, "endpoint", "hashkv")).Split(", ")[^1];

    public static Task<ServerProcess> StartAsync(ServerOptions options) =>
        ServerProcess.StartAsync(ServerProgram.Netcd(typeof(V3BackupFixture).Assembly), options);
}
