using Netcd.TestKit;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>A member started from a backup or a restore has exactly the state of the original.</summary>
[Trait("Tier", "Integration")]
public sealed class ExactBackupTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, LongRun.Choose(inCi: 4, inLongRun: 200))];

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Backup_and_restore_reproduce_a_random_history(int seed)
    {
        // The seed's low bits select the cases: with snapshots or without, and with v3 keys or with leases alone.
        var options = new ServerOptions { DataDir = _directory.Child("data"), SnapshotCount = seed % 2 == 0 ? 37 : null };
        var withV3Keys = seed % 4 < 2;
        var history = new RandomHistory(seed);
        using (var first = await V3BackupFixture.StartAsync(options))
        {
            await history.WriteAsync(first, count: 40, withV3Keys);
            await (seed % 3 == 0 ? first.KillAsync() : first.StopAsync());
        }

        using var member = await V3BackupFixture.StartAsync(options);
        await history.WriteAsync(member, count: 60, withV3Keys);

        await AssertCopiesMatchAsync(member);
    }

    [Fact]
    public async Task The_revision_survives_when_every_key_is_deleted_and_compacted()
    {
        var options = new ServerOptions { DataDir = _directory.Child("data") };
        using (var first = await V3BackupFixture.StartAsync(options))
        {
            await EtcdctlV3.RunAsync(options, "put", "a", "1");
            await EtcdctlV3.RunAsync(options, "del", "a");
            await EtcdctlV3.RunAsync(options, "compaction", "3");
            await first.StopAsync();
        }

        using var member = await V3BackupFixture.StartAsync(options);

        await AssertCopiesMatchAsync(member);
    }

    private async Task AssertCopiesMatchAsync(ServerProcess member)
    {
        var expected = await RandomHistory.ReadStateAsync(member);
        var backup = new ServerOptions { DataDir = _directory.Child("backup"), Extra = ["--force-new-cluster"] };
        var restored = new ServerOptions { DataDir = _directory.Child("restored/n1") };
        string[][] commands =
        [
            ["backup", "--backup-dir", backup.DataDir],
            ["restore", "--bump-revision=0", "--output-dir", _directory.Child("restored"), "--initial-cluster", $"n1={restored.PeerUrl}"],
        ];
        foreach (var (command, options) in commands.Zip([backup, restored]))
        {
            var copied = await Netcdctl.RunAsync([.. command, "--data-dir", member.Options.DataDir], "");
            Assert.True(copied.ExitCode == 0, copied.ToString());
            using var copy = await V3BackupFixture.StartAsync(options);
            Assert.Equal(expected, await RandomHistory.ReadStateAsync(copy));
        }
    }
}
