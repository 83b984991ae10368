using System.Text;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Network;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

/// <summary>v3 users in a cluster whose members may lag, or may be unable to enforce them.</summary>
public sealed class V3UserReplicationTests
{
    private const int TicksUntilProbed = 105;
    private const int RoleCount = 60;

    [Fact]
    public async Task A_member_far_behind_gets_roles_and_tokens_with_a_snapshot_and_has_them_after_a_crash()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        var name = await LeaveFollowerBehindAsync(cluster);

        var lagging = await cluster.RestartAsync(name);
        await cluster.TickUntilAsync(() => lagging.V3.Store.Auth.Roles.Count == RoleCount, "the follower to catch up");
        await cluster.CrashAsync(name, CrashKind.LoseUnsynced);
        var store = (await cluster.RestartAsync(name)).V3.Store;

        Assert.True(cluster.Network.SnapshotCount > 0);
        await cluster.TickUntilAsync(() => store.Auth.Roles.Count == RoleCount, "the replay");
        Assert.Equal((RoleCount + 1UL, 1, 1L), (store.Auth.Revision, store.Tokens.Count, store.CurrentRevision));
    }

    [Fact]
    public async Task A_member_with_allow_v3_keys_gets_no_snapshot_until_it_starts_without()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        var log = new RecordingLog();
        cluster.Loggers = log;
        foreach (var member in (string[])["a", "b", "c"])
        {
            await cluster.StopAsync(member);
            await cluster.RestartAsync(member);
        }

        var name = await LeaveFollowerBehindAsync(cluster);
        var currentStatus = cluster.Network.Status;

        cluster.Network.Status = MemoryNetwork.StatusWithoutV3;
        await cluster.RestartAsync(name);
        await cluster.TickAsync(count: 30);
        Assert.Equal(0, cluster.Network.SnapshotCount);
        Assert.True(log.Has("gets no snapshot: the cluster has v3 users, and it is a netcd that would not enforce them. Start"), log.All);

        await cluster.StopAsync(name);
        await cluster.TickAsync(count: 2);
        cluster.Network.Status = currentStatus;
        var restarted = await cluster.RestartAsync(name);
        await cluster.TickUntilAsync(() => restarted.V3.Store.Auth.Roles.Count == RoleCount, "the follower to catch up");
    }

    [Fact]
    public async Task Beside_a_member_with_allow_v3_keys_keys_and_logins_are_proposed_but_no_user_or_role()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        await V3ReplicationTests.PutAsync(cluster, leader, "k", "v");
        var name = cluster["a"] == leader ? "b" : "a";
        await cluster.StopAsync(name);
        await cluster.TickAsync(count: 2);
        cluster.Network.StatusAt[RunningCluster.UrlOf(name)] = MemoryNetwork.StatusWithoutV3;
        await cluster.RestartAsync(name);
        await V3ReplicationTests.PutAsync(cluster, leader, "k", "v");

        Assert.IsType<ProposalResult.V3Applied>(await ProposeAsync(cluster, leader, EntryKind.Authenticate, Login()));
        foreach (var kind in (EntryKind[])[EntryKind.UserAdd, EntryKind.RoleAdd])
        {
            var rejected = Assert.IsType<ProposalResult.Failed>(await ProposeAsync(cluster, leader, kind, Named("x")));
            Assert.Contains("keeps no v3 data, as with --allow-v3-keys", rejected.Cause, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_first_role_is_accepted_with_a_member_down_even_after_the_others_restart()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        await V3ReplicationTests.PutAsync(cluster, await cluster.LeaderAsync(), "k", "v");
        await cluster.TickAsync(TicksUntilProbed);
        foreach (var name in (string[])["c", "b", "a"])
        {
            await cluster.StopAsync(name);
        }

        await cluster.RestartAsync("a");
        await cluster.RestartAsync("b");

        Assert.IsType<ProposalResult.V3Applied>(await ProposeAsync(cluster, await cluster.LeaderAsync(), EntryKind.RoleAdd, Named("r")));
    }

    [Fact]
    public async Task Allow_v3_keys_does_not_skip_a_role_that_is_only_in_the_log()
    {
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(disk);
        await running.Member.Proposals.ProposeRequestAsync(EntryKind.RoleAdd, Named("r"), int.MaxValue, default);

        var refusal = await Assert.ThrowsAsync<MemberStartException>(() => RunningMember.StartAsync(
            disk.Crash(CrashKind.LoseUnsynced, seed: 1), running.Options with { ServesV3 = false, AllowV3Keys = true }));

        Assert.EndsWith("start this member without --allow-v3-keys (--data-dir /data)", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_that_comes_back_with_allow_v3_keys_stops_at_the_first_role()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        await cluster.TickAsync(TicksUntilProbed);
        await cluster.StopAsync("c");
        await ProposeAsync(cluster, await cluster.LeaderAsync(), EntryKind.RoleAdd, Named("r"));

        var member = await cluster.StartAsync("c", static options => options with { ServesV3 = false, AllowV3Keys = true });
        await cluster.TickUntilAsync(() => member.Completion.IsCompleted, "the member to stop");

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => member.Completion);
        Assert.Contains("start this member without --allow-v3-keys", failure.Message, StringComparison.Ordinal);
    }

    internal static byte[] Named(string name) => [0x0a, (byte)name.Length, .. Encoding.ASCII.GetBytes(name)];

    private static byte[] Login() =>
        new TokenRecord(new string('A', 64), "u", "", ProposedAtMs: 1, ExpiresAtMs: 2).EncodeEntry(letters: null);

    /// <summary>Stops a follower, and adds a token and more roles than the log keeps. Returns the follower's name.</summary>
    private static async Task<string> LeaveFollowerBehindAsync(RunningCluster cluster)
    {
        await cluster.TickAsync(TicksUntilProbed);
        var leader = await cluster.LeaderAsync();
        var name = cluster["a"] == leader ? "b" : "a";
        await cluster.StopAsync(name);
        await ProposeAsync(cluster, leader, EntryKind.Authenticate, Login());
        for (var i = 0; i < RoleCount; i++)
        {
            var applied = Assert.IsType<ProposalResult.V3Applied>(await ProposeAsync(cluster, leader, EntryKind.RoleAdd, Named($"r{i}")));
            Assert.IsType<V3Result.Done>(applied.Result);
        }

        await cluster.SnapshotsSavedAsync(leader);
        await cluster.TickAsync(count: 2);
        return name;
    }

    private static Task<ProposalResult> ProposeAsync(RunningCluster cluster, Member member, EntryKind kind, byte[] body) =>
        cluster.TickUntilDoneAsync(member.Proposals.ProposeRequestAsync(kind, body, int.MaxValue, CancellationToken.None).AsTask());
}
