using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Cluster;

public class MemberReconfigurationTests
{
    [Theory]
    [InlineData(Dialect.Etcd34)]
    [InlineData(Dialect.Etcd23)]
    public async Task An_added_member_joins_and_adopts_the_dialect_of_the_cluster(Dialect dialect)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = options.JoinsExisting ? null : dialect }, "a", "b", "c");
        await cluster.PutAsync(cluster["a"], "/before", "x");
        await cluster.TickAsync(60); // The members must have been connected for 5 s.

        var added = await AddAsync(cluster, "a", "d");
        var joined = await JoinAsync(cluster, "d", "a", "b", "c", "d");

        Assert.Equal(added.Id, joined.Id);
        Assert.Equal(cluster["a"].ClusterId, joined.ClusterId);
        Assert.Equal(dialect, joined.Dialect);
        Assert.Equal("x", RunningCluster.Read(joined, "/before"));
        Assert.Equal(["a", "b", "c", "d"], joined.Cluster.Members.Values.Select(row => row.Name).Order());
        await cluster.PutAsync(joined, "/after", "y");
    }

    [Fact]
    public async Task A_cluster_of_one_grows()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        await AddAsync(cluster, "a", "b");
        var joined = await JoinAsync(cluster, "b", "a", "b");

        await cluster.PutAsync(joined, "/k", "x");

        Assert.Equal("x", RunningCluster.Read(cluster["a"], "/k"));
    }

    [Fact]
    public async Task A_removed_member_stops_and_stops_again_after_a_restart()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        await cluster.TickAsync(60);
        var name = cluster.Members.First(member => member != leader).Statistics.Self.Name;
        var removed = cluster[name];

        var result = await cluster.TickUntilDoneAsync(
            leader.Changes.RemoveAsync(removed.Id, isForced: false, CancellationToken.None).AsTask());

        Assert.Equal(removed.Id, Assert.IsType<MembershipResult.Done>(result).Member.Id);
        await cluster.TickUntilAsync(() => removed.Completion.IsCompleted, "the removed member to end");
        Assert.Equal(MemberStopReason.Removed, await removed.Completion);
        Assert.DoesNotContain(removed.Id, leader.Cluster.Members.Keys);

        await cluster.StopAsync(name);
        var restarted = await cluster.RestartAsync(name);
        await cluster.TickUntilAsync(() => restarted.Completion.IsCompleted, "the removed member to end again");
        Assert.Equal(MemberStopReason.Removed, await restarted.Completion);
        Assert.Equal(
            new MembershipResult.Failed(MembershipFailure.IdRemoved),
            await cluster.TickUntilDoneAsync(leader.Changes.RemoveAsync(removed.Id, isForced: false, CancellationToken.None).AsTask()));
    }

    [Fact]
    public async Task A_removed_leader_stops_and_the_others_continue()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        await cluster.TickAsync(60);
        var other = cluster.Members.First(member => member != leader);

        await cluster.TickUntilDoneAsync(other.Changes.RemoveAsync(leader.Id, isForced: false, CancellationToken.None).AsTask());
        await cluster.TickUntilAsync(() => leader.Completion.IsCompleted, "the removed leader to end");
        await cluster.StopAsync(leader.Statistics.Self.Name);
        await cluster.LeaderAsync();

        await cluster.PutAsync(other, "/after", "x");
        Assert.Equal(2, other.Cluster.Members.Count);
    }

    [Fact]
    public async Task Invalid_changes_are_rejected_with_the_reason()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        await cluster.LeaderAsync();
        await cluster.TickAsync(60);
        var member = cluster["a"];

        Assert.Equal(MembershipFailure.PeerUrlExists, await FailureAsync(
            cluster, member.Changes.AddAsync([RunningCluster.UrlOf("b")], isForced: false, CancellationToken.None)));
        Assert.Equal(MembershipFailure.IdNotFound, await FailureAsync(
            cluster, member.Changes.RemoveAsync(new MemberId(4711), isForced: false, CancellationToken.None)));
        Assert.Equal(MembershipFailure.IdNotFound, await FailureAsync(
            cluster, member.Changes.UpdateAsync(new MemberId(4711), ["http://x:1"], isForced: false, CancellationToken.None)));
        Assert.Equal(MembershipFailure.PeerUrlExists, await FailureAsync(
            cluster, member.Changes.UpdateAsync(member.Id, [RunningCluster.UrlOf("b")], isForced: false, CancellationToken.None)));
        Assert.IsType<MembershipResult.Done>(await cluster.TickUntilDoneAsync(member.Changes.UpdateAsync(
            member.Id, [RunningCluster.UrlOf("a"), "http://a:7001"], isForced: false, CancellationToken.None).AsTask()));
        Assert.Equal(2, member.Cluster.Members[member.Id].PeerUrls.Length);
    }

    [Fact]
    public async Task A_change_that_endangers_the_quorum_is_refused_unless_the_check_is_off()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var other = cluster.Members.First(member => member != leader);
        cluster.Network.Isolate(other.Id);

        var connected = cluster.Members.First(member => member != leader && member != other);
        Assert.Equal(MembershipFailure.Unhealthy, await FailureAsync(
            cluster, leader.Changes.RemoveAsync(connected.Id, isForced: false, CancellationToken.None)));
        Assert.IsType<MembershipResult.Done>(await cluster.TickUntilDoneAsync(
            // Safe, because that member is already unreachable.
            leader.Changes.RemoveAsync(other.Id, isForced: false, CancellationToken.None).AsTask()));
    }

    [Theory]
    [InlineData(Dialect.Etcd34)]
    [InlineData(Dialect.Etcd23)]
    public async Task Force_new_cluster_restarts_a_member_as_a_single_member_cluster(Dialect dialect)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = dialect }, "a", "b", "c");
        await cluster.LeaderAsync();
        await cluster.PutAsync(cluster["a"], "/k", "x");
        var (id, clusterId) = (cluster["a"].Id, cluster["a"].ClusterId);
        foreach (var name in new[] { "a", "b", "c" })
        {
            await cluster.StopAsync(name);
        }

        var alone = await cluster.StartAsync("a", options => options with { ForceNewCluster = true });
        await cluster.TickUntilAsync(() => alone.Published.IsCompletedSuccessfully, "it to publish itself");

        Assert.Equal(RaftRole.Leader, alone.Progress.Role);
        Assert.Equal((id, clusterId), (alone.Id, alone.ClusterId));
        Assert.Equal(id, Assert.Single(alone.Cluster.Members.Keys));
        Assert.Equal("x", RunningCluster.Read(alone, "/k"));
        await cluster.StopAsync("a");
        var again = await cluster.StartAsync("a", options => options with { ForceNewCluster = false });
        await cluster.PutAsync(again, "/after", "y");
    }

    [Theory]
    [InlineData(Dialect.Etcd34)]
    [InlineData(Dialect.Etcd23)]
    public async Task Force_new_cluster_keeps_the_entries_after_its_commit_index(Dialect dialect)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = dialect }, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var (name, others) = (leader.Statistics.Self.Name, leader.Cluster.Members.Keys.Where(id => id != leader.Id).ToArray());
        await cluster.PutAsync(leader, "/k", "x");
        cluster.Network.Isolate(leader.Id);
        var uncommitted = leader.Proposals.ProposeAsync(RunningMember.Put("/tail", "y"), CancellationToken.None).AsTask();
        await cluster.TickAsync(1);
        foreach (var one in new[] { "a", "b", "c" })
        {
            await cluster.StopAsync(one);
        }

        Assert.IsNotType<ProposalResult.V2Applied>(await uncommitted);
        var disk = cluster.DiskOf(name);
        Assert.Contains(disk.List("/data/member/wal"), file => // The uncommitted entry is in the WAL.
            disk.ReadAll($"/data/member/wal/{file}").AsSpan().IndexOf("/1/tail"u8) >= 0);

        var alone = await cluster.StartAsync(name, options => options with { ForceNewCluster = true });
        await cluster.TickUntilAsync(() => alone.Published.IsCompletedSuccessfully, "it to publish itself");

        Assert.Equal("x", RunningCluster.Read(alone, "/k"));
        Assert.Equal("y", RunningCluster.Read(alone, "/tail"));
        Assert.Equal(others, alone.Cluster.Removed.Order());
    }

    [Theory]
    [InlineData(Dialect.Etcd34, 1, true)]
    [InlineData(Dialect.Etcd34, 3, true)]
    [InlineData(Dialect.Etcd34, 3, false)]
    [InlineData(Dialect.Etcd23, 1, true)]
    [InlineData(Dialect.Etcd23, 3, false)]
    public async Task Force_new_cluster_after_a_kill_keeps_every_write_that_the_member_acknowledged(
        Dialect dialect, int count, bool atLeader)
    {
        string[] names = count == 1 ? ["a"] : ["a", "b", "c"];
        await using var cluster = await RunningCluster.BootstrapAsync(options => options with { Dialect = dialect }, names);
        var leader = await cluster.LeaderAsync();
        var target = cluster.Members.First(member => member == leader == atLeader);
        var name = target.Statistics.Self.Name;
        await cluster.PutAsync(target, "/k", "x");
        await cluster.CrashAsync(name, CrashKind.KillProcess);

        var alone = await cluster.StartAsync(name, options => options with { ForceNewCluster = true, ForceDespiteQuorum = true });

        Assert.Equal("x", RunningCluster.Read(alone, "/k"));
    }

    [Fact]
    public async Task A_moved_member_is_reached_at_its_new_URL()
    {
        const string NewUrl = "http://elsewhere:2380";
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var moving = cluster.Members.First(member => member != leader);
        var name = moving.Statistics.Self.Name;

        Assert.IsType<MembershipResult.Done>(await cluster.TickUntilDoneAsync(
            leader.Changes.UpdateAsync(moving.Id, [NewUrl], isForced: false, CancellationToken.None).AsTask()));
        await cluster.PutAsync(leader, "/before", "x");
        Assert.Null(RunningCluster.Read(moving, "/before")); // The member does not listen at its new URL yet.
        await cluster.StopAsync(name);
        var moved = await cluster.StartAsync(name, options => options with { AdvertisePeerUrls = [NewUrl] });

        await cluster.TickUntilAsync(() => RunningCluster.Read(moved, "/before") == "x", "it to catch up");
        await cluster.PutAsync(moved, "/after", "y");
        Assert.All(cluster.Members, member => Assert.Equal(NewUrl, Assert.Single(member.Cluster.Members[moved.Id].PeerUrls)));
        Assert.Equal(3, moved.Cluster.Members.Count);
    }

    [Fact]
    public async Task Joining_without_being_added_first_fails_with_advice()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");

        var refused = await Assert.ThrowsAsync<MemberStartException>(
            () => cluster.StartAsync("d", options => JoiningWith(options, "a", "b", "c", "d")));

        Assert.Contains("member count is unequal", refused.Message, StringComparison.Ordinal);
        Assert.Contains("add this member to the cluster first", refused.Message, StringComparison.Ordinal);
    }

    private static async Task<MemberRecord> AddAsync(RunningCluster cluster, string through, string name) =>
        Assert.IsType<MembershipResult.Done>(await cluster.TickUntilDoneAsync(
            cluster[through].Changes.AddAsync([RunningCluster.UrlOf(name)], isForced: false, CancellationToken.None).AsTask())).Member;

    private static async Task<Member> JoinAsync(RunningCluster cluster, string name, params string[] listed)
    {
        var joined = await cluster.StartAsync(name, options => JoiningWith(options, listed) with { Dialect = null });
        await cluster.TickUntilAsync(() => joined.Published.IsCompletedSuccessfully, $"{name} to publish itself");
        return joined;
    }

    private static MemberOptions JoiningWith(MemberOptions options, params string[] listed) => options with
    {
        JoinsExisting = true,
        InitialCluster = [.. listed.Select(RunningCluster.InitialMemberOf)],
    };

    private static async Task<MembershipFailure> FailureAsync(RunningCluster cluster, ValueTask<MembershipResult> result) =>
        Assert.IsType<MembershipResult.Failed>(await cluster.TickUntilDoneAsync(result.AsTask())).Failure;
}
