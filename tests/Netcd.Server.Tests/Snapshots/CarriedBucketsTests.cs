using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Mvcc;
using Netcd.Raft.Log;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Server.Tests.Snapshots;

/// <summary>A <c>db</c> with users that an etcd left, and that an older netcd has ignored.</summary>
public sealed class CarriedBucketsTests
{
    private const string Db = "/data/member/snap/db";
    private const string RoleAddOfEtcd = "824b030a0161a206020805";

    private static readonly (string Bucket, string Key, string Value)[] Carried =
    [
        ("auth", "authEnabled", "\u0001"), ("authRoles", "r", "\n\u0001r"), ("authUsers", "root", "\n\u0004root"),
        ("meta", "unknown", "x"),
    ];

    [Fact]
    public async Task Users_and_metadata_of_an_etcd_survive_a_checkpoint_and_reject_no_write()
    {
        var disk = await CreateDirectoryAsync();
        await using (var running = await RunningMember.StartAsync(disk))
        {
            await ProposeAsync<V3Result.Put>(running, EntryKind.Put, V3ReplicationTests.Put("k", "v"));
            await using var replayed = await RunningMember.StartAsync(disk.Crash(CrashKind.LoseUnsynced, seed: 1));
            await replayed.Member.Published;
            Assert.Equal("v", V3ReplicationTests.Read(replayed.Member, "k"));
        }

        var found = ReadDb(disk);
        Assert.Single(found, static pair => pair.Bucket == "key");
        Assert.Superset(Carried.ToHashSet(), found.ToHashSet());
        Assert.Equal(found.Distinct(), found);
        await using var restarted = await RunningMember.StartAsync(disk);
        Assert.False(restarted.Member.V3.Store.Auth.IsEnabled);
    }

    [Fact]
    public async Task The_first_role_of_the_cluster_replaces_them()
    {
        var disk = await CreateDirectoryAsync();
        await using var running = await RunningMember.StartAsync(disk);
        await ProposeAsync<V3Result.Done>(running, EntryKind.RoleAdd, V3UserReplicationTests.Named("new"));
        await using var replayed = await RunningMember.StartAsync(disk.Crash(CrashKind.LoseUnsynced, seed: 1));
        await replayed.Member.Published;
        await running.RestartAsync();

        Assert.All([running, replayed], static member => Assert.Equal(["new"], member.Member.V3.Store.Auth.Roles.Keys));
        Assert.Equal(
            ["authRevision", "new"],
            ReadDb(disk).Where(static pair => pair.Bucket.StartsWith("auth", StringComparison.Ordinal)).Select(static pair => pair.Key));
    }

    [Fact]
    public async Task A_log_in_which_the_etcd_adds_to_them_is_refused_before_any_peer_is_contacted()
    {
        var disk = await CreateDirectoryAsync();
        using (var directory = DataDirectory.Open(disk, new DataDirectoryOptions { Path = "/data" }, NullLogger.Instance))
        {
            var recovery = directory.Recover(static _ => false);
            var last = recovery.Entries[^1].Id;
            var next = last with { Index = last.Index + 1 };
            directory.Wal.Save(recovery.State, [new() { Type = EntryType.Normal, Id = next, Data = Convert.FromHexString(RoleAddOfEtcd) }]);
            directory.CloseCleanly();
        }

        var refusal = await Assert.ThrowsAsync<MemberStartException>(() => RunningMember.StartAsync(disk));

        Assert.Contains("in the data directory cannot be applied: it writes users or roles by", refusal.Message, StringComparison.Ordinal);
        await using var allowed = await RunningMember.StartAsync(
            disk, new MemberOptions { Name = "default", DataDirectory = "/data", AllowV3Keys = true, ServesV3 = true });
        await ProposeAsync<V3Result.Put>(allowed, EntryKind.Put, V3ReplicationTests.Put("k", "v"));
        Assert.False(allowed.Member.V3.Store.Auth.IsUsed);
    }

    private static async Task<MemoryFileSystem> CreateDirectoryAsync()
    {
        var disk = new MemoryFileSystem();
        await (await RunningMember.StartAsync(disk)).DisposeAsync();
        BackendCheckpoint.Write(
            disk,
            Db,
            [.. Carried.Select(static pair => new BucketSource(
                pair.Bucket, visit => visit(Encoding.Latin1.GetBytes(pair.Key), Encoding.Latin1.GetBytes(pair.Value))))],
            consistentIndex: 0);
        return disk;
    }

    private static List<(string Bucket, string Key, string Value)> ReadDb(MemoryFileSystem disk)
    {
        var found = new List<(string, string, string)>();
        BackendCheckpoint.Read(
            disk,
            Db,
            ["key", "auth", "authRoles", "authUsers", "meta"],
            (bucket, key, value) => found.Add((bucket, Encoding.Latin1.GetString(key), Encoding.Latin1.GetString(value))));
        return found;
    }

    private static async Task ProposeAsync<TResult>(RunningMember running, EntryKind kind, ReadOnlyMemory<byte> body) =>
        Assert.IsType<TResult>(Assert.IsType<ProposalResult.V3Applied>(
            await running.Member.Proposals.ProposeRequestAsync(kind, body, int.MaxValue, default)).Result);
}
