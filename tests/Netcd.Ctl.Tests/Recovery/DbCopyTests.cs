using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>etcd's recovery without a snapshot: <c>etcdctl snapshot restore</c> of a copy of <c>member/snap/db</c>.</summary>
[Trait("Tier", "Integration")]
public sealed class DbCopyTests : IDisposable
{
    private const string Warning = "the newest v3 writes may be missing";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_copy_restores_and_only_that_of_a_running_0_1_0_gives_a_warning()
    {
        var options = new ServerOptions { DataDir = _directory.Child("data") };
        var db = _directory.Child("data/member/snap/db");
        using (var first = await V3BackupFixture.StartAsync(options))
        {
            File.Copy(db, _directory.Child("empty"));
            await EtcdctlV3.RunAsync(options, "put", "a", "1");
            await first.StopAsync();
            File.Copy(db, _directory.Child("stopped"));
        }

        using (var second = await V3BackupFixture.StartAsync(options))
        {
            File.Copy(db, _directory.Child("running"));
            await EtcdctlV3.RunAsync(options, "put", "b", "2");
            await EtcdctlV3.RunAsync(options, "snapshot", "save", _directory.Child("saved"));
            await second.KillAsync();
        }

        var cleared = await File.ReadAllBytesAsync(_directory.Child("running"));
        for (var at = 0; cleared.AsSpan(at).IndexOf("netcd_current"u8) is >= 0 and var found; at += found + 1)
        {
            cleared.AsSpan(at + found + "netcd_current".Length, 16).Clear(); // As 0.1.0 does at its start.
        }

        await File.WriteAllBytesAsync(_directory.Child("cleared"), cleared);
        Assert.Equal(("a 1", true), await RestoreAsync("cleared"));
        Assert.Equal(("", false), await RestoreAsync("empty"));
        Assert.Equal(("a 1", false), await RestoreAsync("stopped"));
        Assert.Equal(("a 1", false), await RestoreAsync("running"));
        Assert.Equal(("a 1 b 2", false), await RestoreAsync("saved"));
    }

    [Fact]
    public async Task The_tools_refuse_a_db_that_is_ahead_of_its_log()
    {
        var (old, young) = (new ServerOptions { DataDir = _directory.Child("old") }, _directory.Child("young"));
        using (var member = await V3BackupFixture.StartAsync(old))
        {
            await ChildProcess.RunAsync(Installed.Find("cp"), ["-r", old.DataDir, young], new Dictionary<string, string>());
            await EtcdctlV3.RunAsync(old, "put", "a", "1");
            await member.StopAsync();
        }

        File.Copy(Path.Combine(old.DataDir, "member/snap/db"), Path.Combine(young, "member/snap/db"), overwrite: true);
        var verified = await Netcdctl.RunAsync(["verify", "--data-dir", young], "");
        var backup = await Netcdctl.RunAsync(["backup", "--data-dir", young, "--backup-dir", _directory.Child("backup")], "");

        Assert.Equal((5, 1), (verified.ExitCode, backup.ExitCode));
        Assert.Contains("is ahead of the log", verified.Output, StringComparison.Ordinal);
        Assert.Contains("snap/db is ahead of the log", backup.Errors, StringComparison.Ordinal);
    }

    private async Task<(string Keys, bool Warns)> RestoreAsync(string file)
    {
        var options = new ServerOptions { DataDir = _directory.Child($"{file}.netcd") };
        await EtcdctlV3.RunAsync(
            options, "snapshot", "restore", _directory.Child(file), "--skip-hash-check", "--name", "n1", "--data-dir", options.DataDir,
            "--initial-advertise-peer-urls", options.PeerUrl, "--initial-cluster", $"n1={options.PeerUrl}");
        using var member = await V3BackupFixture.StartAsync(options);
        var keys = await EtcdctlV3.RunAsync(options, "get", "", "--prefix");
        await member.StopAsync();
        var warns = member.Log.Contains(Warning, StringComparison.Ordinal);
        Assert.Equal(warns, member.Log.Contains("netcdctl restore --data-dir", StringComparison.Ordinal));
        return (keys.Replace('\n', ' ').Trim(), warns);
    }
}
