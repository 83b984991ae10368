using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Tests.Differential;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Platform;
using Netcd.TestKit.Processes;
using static Netcd.Ctl.Tests.BothApisFixture;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Tests that a copy of an etcd's directory has its v3 data, and what a restore does to revisions.</summary>
[Trait("Tier", "Integration")]
public sealed class EtcdBackupTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string Data => _directory.Child("data");

    private string Backup => _directory.Child("backup");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("3.4")]
    [InlineData("3.5")]
    public async Task The_backup_of_a_running_etcd_has_keys_leases_and_users(string release)
    {
        using (var etcd = await StartEtcdAsync(release))
        {
            await etcd.PutAsync("a", "1", (await etcd.V3.Leases.GrantAsync(new LeaseGrantRequest { TTL = 3600 })).ID);
            await etcd.PutAsync("b", "2");
            await EnableAuthAsync(etcd);

            var saved = await RunAsync("backup", "--data-dir", Data, "--backup-dir", Backup);

            Assert.Equal((0, ""), (saved.ExitCode, saved.Errors));
        }

        Assert.DoesNotContain(Directory.GetFiles(Backup, "*", SearchOption.AllDirectories), SystemFiles.Current.IsReadableByOthers);
        Assert.EndsWith("is whole.\n", (await RunAsync("verify", "--data-dir", Backup)).Output, StringComparison.Ordinal);
        Assert.Contains(
            "is already used", (await RunAsync("backup", "--data-dir", Data, "--backup-dir", Backup)).Errors, StringComparison.Ordinal);
        using var restored = await RestoreAsync(Backup, "--bump-revision", "1000", "--mark-compacted");
        using var root = new NetcdV3Client(restored.V3.Options with { UserName = "root", Password = "secret" });
        var keys = await root.Keys.RangeAsync(new RangeRequest { Key = Bytes("a"), RangeEnd = Bytes("c") });
        Assert.Equal((1003, 2, true), (keys.Header.Revision, keys.Count, keys.Kvs[0].Lease != 0));
        Assert.Equal(V3Errors.UserEmpty, (await Assert.ThrowsAsync<NetcdV3Exception>(() => restored.PutAsync("c", "3"))).Message);
    }

    [Fact]
    public async Task Users_without_keys_are_restored_and_a_lost_db_is_a_fault()
    {
        using (var etcd = await StartEtcdAsync("3.4", snapshotCount: 3))
        {
            await EnableAuthAsync(etcd);
            await Poll.UntilAsync(
                "a snapshot has replaced the log",
                async () => await etcd.V2.Keys.SetAsync("/k", "v") is var set
                    && Directory.GetFiles($"{Data}/member/snap", "*.snap").Length > 2 ? set : null,
                () => "");
            await etcd.Server.StopAsync();
        }

        using (var restored = await RestoreAsync(Data))
        {
            Assert.Equal(V3Errors.UserEmpty, (await Assert.ThrowsAsync<NetcdV3Exception>(() => restored.PutAsync("c", "3"))).Message);
        }

        File.Delete($"{Data}/member/snap/db");
        string[] backup = ["backup", "--data-dir", Data, "--backup-dir", Backup];
        Assert.Equal((5, 1), ((await RunAsync("verify", "--data-dir", Data)).ExitCode, (await RunAsync(backup)).ExitCode));
        Assert.False(Directory.Exists(Backup));
        Assert.Contains("NOT the v3 data", (await RunAsync([.. backup, "--without-v3"])).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_db_of_a_running_etcd_reads_the_same_until_it_is_compacted()
    {
        using var etcd = await StartEtcdAsync("3.5");
        await PutAsync();
        await CompactAsync(2); // It commits the writes before it.
        using var stored = await Poll.UntilAsync("the compaction is committed", () => Task.FromResult(OpenIfCompacted()), () => "");
        var before = ReadRevisions(stored);

        await PutAsync();
        await etcd.Server.StopAsync();
        Assert.Equal(Enumerable.Range(2, 30).Select(revision => (byte)revision), before);
        Assert.Equal(before, ReadRevisions(stored));

        using var again = await StartEtcdAsync("3.5");
        await again.V3.Keys.CompactAsync(new CompactionRequest { Revision = 40, Physical = true });
        await again.Server.StopAsync();
        Assert.Throws<BackendChangedException>(() => ReadRevisions(stored));

        Task CompactAsync(long revision) => etcd.V3.Keys.CompactAsync(new CompactionRequest { Revision = revision, Physical = true });

        // Several slices.
        Task PutAsync() => Parallel.ForAsync(0, 30, async (_, _) => await etcd.PutAsync("k", new string('x', 60_000)));

        StoredV3Data? OpenIfCompacted()
        {
            var (data, isFinished) = (StoredV3Data.Open(new PhysicalFileSystem(), $"{Data}/member/snap/db"), false);
            data.Buckets.Single(bucket => bucket.Name == "meta").Read((key, _) => isFinished |= key.SequenceEqual("finishedCompactRev"u8));
            if (!isFinished)
            {
                data.Dispose();
            }

            return isFinished ? data : null;
        }

        static List<byte> ReadRevisions(StoredV3Data data)
        {
            var revisions = new List<byte>();
            data.Buckets.Single(bucket => bucket.Name == "key").Read((key, _) => revisions.Add(key[7]));
            return revisions;
        }
    }

    [Fact]
    public async Task A_bump_follows_the_requests_in_the_log_and_makes_watchers_of_both_APIs_start_over()
    {
        using (var netcd = await TestMember.StartNetcdAsync(Data))
        {
            await netcd.V2.Keys.SetAsync("/k", "v");
            var first = (await netcd.PutAsync("k", "old")).Header.Revision;
            await netcd.V3.Keys.TxnAsync(new TxnRequest
            {
                Compare = { new Compare { Key = Bytes("k"), Target = Compare.Types.CompareTarget.Mod, ModRevision = first } },
                Success = { new RequestOp { RequestPut = new PutRequest { Key = Bytes("k"), Value = Bytes("new") } } },
            });
        }

        var plain = await RunAsync("restore", "--data-dir", Data, "--output-dir", Backup, "--bump-revision", "0");
        using var restored = await RestoreAsync(Data, "--bump-revision", "1000", "--mark-compacted");

        Assert.Contains("misses writes without an error", plain.Errors, StringComparison.Ordinal);
        Assert.Equal(("=new", 1004), (await restored.ListAsync("k"), (await restored.PutAsync("l", "")).Header.Revision));
        var old = restored.V3.Keys.RangeAsync(new RangeRequest { Key = Bytes("k"), Revision = 30 });
        Assert.Equal(V3Errors.Compacted, (await Assert.ThrowsAsync<NetcdV3Exception>(() => old)).Message);
        Assert.Contains(
            "\"errorCode\":401", (await restored.Server.GetAsync("/v2/keys/k?wait=true&waitIndex=30")).Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("restore --output-dir unused --snapshot")]
    [InlineData("verify --snapshot")]
    [InlineData("snapshot status")]
    public async Task A_compressed_snapshot_is_not_called_damaged(string command)
    {
        await File.WriteAllBytesAsync(Backup, [0x1f, 0x8b, 8, 0, 0]);

        var result = await RunAsync([.. command.Split(' '), Backup]);

        Assert.Contains("is compressed with gzip. Unpack it first.", result.Errors, StringComparison.Ordinal);
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private static Task<CtlResult> RunAsync(params string[] arguments) => Netcdctl.RunAsync("netcdctl", arguments, input: "");

    private static async Task EnableAuthAsync(TestMember member)
    {
        await member.V3.Auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "secret" });
        await member.V3.Auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await member.V3.Auth.EnableAsync();
    }

    private async Task<TestMember> StartEtcdAsync(string release, int? snapshotCount = null) => new(await ServerProcess.StartAsync(
        release == "3.5" ? ServerProgram.Etcd35 : ServerProgram.Etcd,
        new ServerOptions { DataDir = Data, SnapshotCount = snapshotCount, Extra = ["--bcrypt-cost=4"] }));

    private async Task<TestMember> RestoreAsync(string source, params string[] flags)
    {
        var options = new ServerOptions { DataDir = _directory.Child("n1") };
        var result = await RunAsync(
            ["restore", "--data-dir", source, "--output-dir", _directory.Path, "--initial-cluster", $"n1={options.PeerUrl}", .. flags]);
        Assert.True(result.ExitCode == 0, result.ToString());
        return new TestMember(await V3BackupFixture.StartAsync(options));
    }
}
