using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>The data directory of a netcd that has v3 users but never had a key, and the copies taken while it ran.</summary>
public sealed class V3UsersFixture : IAsyncLifetime
{
    public const string RootPassword = "root-secret";
    public const string UserPassword = "ann-secret";
    public const string AsRoot = $"--user=root:{RootPassword}";

    private readonly TemporaryDirectory _directory = new();

    /// <summary>The data directory, as left by SIGKILL. The first users are in its <c>db</c>, and the later changes in its log.</summary>
    public string Data => _directory.Child("data");

    public string Backup => _directory.Child("backup");

    public string Snapshot => _directory.Child("snapshot.db");

    /// <summary>Tokens of root: one in <c>db</c>, and one only in the log.</summary>
    public List<string> Tokens { get; } = [];

    public string Metrics { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        var options = new ServerOptions { DataDir = Data, Extra = ["--bcrypt-cost=4"] };
        using (var first = await V3BackupFixture.StartAsync(options))
        {
            await EtcdctlV3.RunAsync(options, "user", "add", $"root:{RootPassword}");
            await EtcdctlV3.RunAsync(options, "user", "grant-role", "root", "root");
            await EtcdctlV3.RunAsync(options, "role", "add", "app");
            await EtcdctlV3.RunAsync(options, "role", "grant-permission", "app", "readwrite", "a", "b");
            await EtcdctlV3.RunAsync(options, "auth", "enable");
            Tokens.Add(await first.LogInAsync($"root:{RootPassword}"));
            await first.StopAsync();
        }

        using var server = await V3BackupFixture.StartAsync(options);
        await EtcdctlV3.RunAsync(options, AsRoot, "user", "add", $"ann:{UserPassword}");
        await EtcdctlV3.RunAsync(options, AsRoot, "user", "grant-role", "ann", "app");
        Tokens.Add(await server.LogInAsync($"root:{RootPassword}"));
        await server.PostV3Async("auth/authenticate", """{"name":"ann","password":"guess"}""");
        Metrics = (await server.GetAsync("/metrics")).Body;
        var backup = await Netcdctl.RunAsync(["backup", "--data-dir", Data, "--backup-dir", Backup], "");
        Assert.True(backup.ExitCode == 0, backup.ToString());
        await EtcdctlV3.RunAsync(options, AsRoot, "snapshot", "save", Snapshot);
        await server.KillAsync();
    }

    public ValueTask DisposeAsync()
    {
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }
}
