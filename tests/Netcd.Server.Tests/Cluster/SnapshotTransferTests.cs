using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Store.V2;
using Netcd.Store.V2.Watching;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;

namespace Netcd.Server.Tests.Cluster;

public class SnapshotTransferTests
{
    private const int EntriesKept = 5000;

    [Theory]
    [InlineData(Dialect.Etcd34)]
    [InlineData(Dialect.Etcd23)]
    public async Task A_member_within_the_retained_log_gets_entries_and_no_snapshot(Dialect dialect)
    {
        await using var cluster = await FoundAsync(dialect);
        var lagging = await IsolateFollowerAsync(cluster);
        await WriteAsync(cluster, EntriesKept - 1000);
        Assert.Contains(
            cluster.DiskOf(cluster.FindLeader()!.Statistics.Self.Name).List("/data/member/snap"),
            file => file.EndsWith(".snap", StringComparison.Ordinal));

        cluster.Network.Reconnect(lagging.Id);
        await cluster.TickUntilAsync(() => RunningCluster.Read(lagging, "/last") == "x", "the follower to catch up");

        Assert.Equal(0, cluster.Network.SnapshotCount);
    }

    [Theory]
    [InlineData(1_000_000, 0)]
    [InlineData(10_000, 1)]
    public async Task A_member_behind_by_more_bytes_than_are_held_in_memory_gets_a_snapshot(long logBytesMax, int snapshots)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { LogBytesMax = logBytesMax }, "a", "b", "c");
        var lagging = await IsolateFollowerAsync(cluster);
        for (var i = 0; i < 20; i++)
        {
            await cluster.PutAsync(cluster.FindLeader()!, "/k", new string('x', 1000));
        }

        await cluster.PutAsync(cluster.FindLeader()!, "/last", "x");
        cluster.Network.Reconnect(lagging.Id);
        await cluster.TickUntilAsync(() => RunningCluster.Read(lagging, "/last") == "x", "the follower to catch up");

        Assert.Equal(snapshots, cluster.Network.SnapshotCount);
    }

    [Theory]
    [InlineData(true, "a", "b", "c")]
    [InlineData(false, "a", "b", "c", "d", "e")]
    public async Task A_snapshot_hurries_only_if_the_cluster_has_no_voter_to_spare(bool hurries, params string[] names)
    {
        using var log = new RecordingLog();
        await using var cluster = RunningCluster.Create(options => options with
        {
            LogBytesMax = 10_000,
            InitialCluster = [.. names.Select(RunningCluster.InitialMemberOf)],
        });
        cluster.Loggers = log;
        foreach (var name in names)
        {
            await cluster.RestartAsync(name);
        }

        await cluster.PublishedAsync();
        var lagging = await IsolateFollowerAsync(cluster);
        await cluster.PutAsync(cluster.FindLeader()!, "/k", new string('x', 20_000));
        await cluster.PutAsync(cluster.FindLeader()!, "/last", "x");
        cluster.Network.Reconnect(lagging.Id);
        await cluster.TickUntilAsync(() => RunningCluster.Read(lagging, "/last") == "x", "the follower to catch up");

        Assert.Equal((1, hurries), (cluster.Network.SnapshotCount, log.Has("no voter to spare")));
    }

    /// <summary>The writes take a fifth of the limit, and an eighth of it stays in any case.</summary>
    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public async Task Only_the_leader_keeps_many_entries_for_a_lagging_follower(bool changesLeader, int snapshots)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(options => options with { LogBytesMax = 100_000 }, "a", "b", "c");
        var lagging = await IsolateFollowerAsync(cluster);
        var leader = cluster.FindLeader()!;
        for (var i = 0; i < 20; i++)
        {
            await cluster.PutAsync(leader, "/k", new string('x', 1000));
        }

        await cluster.PutAsync(leader, "/last", "x");
        await cluster.TickAsync(3);
        if (changesLeader)
        {
            cluster.Network.Isolate(leader.Id);
        }

        cluster.Network.Reconnect(lagging.Id);
        await cluster.TickUntilAsync(() => RunningCluster.Read(lagging, "/last") == "x", "the follower to catch up");

        Assert.Equal(snapshots, cluster.Network.SnapshotCount);
    }

    [Fact]
    public async Task An_interrupted_snapshot_leaves_the_member_unchanged_and_is_resent()
    {
        await using var cluster = await FoundAsync(Dialect.Etcd34);
        var lagging = await IsolateFollowerAsync(cluster);
        await WriteAsync(cluster, EntriesKept + 300);
        var index = lagging.V2Store.CurrentIndex;

        cluster.Network.SnapshotBytesMax = 100;
        cluster.Network.Reconnect(lagging.Id);
        await cluster.TickUntilAsync(() => cluster.Network.SnapshotCount >= 3, "the snapshot to be tried again");
        Assert.Equal(index, lagging.V2Store.CurrentIndex);
        Assert.False(lagging.Completion.IsCompleted);

        cluster.Network.SnapshotBytesMax = int.MaxValue;
        await cluster.TickUntilAsync(() => RunningCluster.Read(lagging, "/last") == "x", "the follower to catch up");
        await cluster.PutAsync(lagging, "/after", "y");
    }

    [Theory]
    [InlineData(Dialect.Etcd34)]
    [InlineData(Dialect.Etcd23)]
    public async Task A_member_far_behind_gets_a_snapshot_and_continues_from_it(Dialect dialect)
    {
        await using var cluster = await FoundAsync(dialect);
        var lagging = await IsolateFollowerAsync(cluster);
        await WriteBeyondRetentionAsync(cluster);

        cluster.Network.Reconnect(lagging.Id);
        await cluster.TickUntilAsync(() => RunningCluster.Read(lagging, "/last") == "x", "the follower to catch up");
        await cluster.PutAsync(lagging, "/after", "y");

        Assert.Equal("y", RunningCluster.Read(lagging, "/after"));
        Assert.Equal(cluster.FindLeader()!.V2Store.CurrentIndex, lagging.V2Store.CurrentIndex);
        Assert.Equal(["a", "b", "c"], lagging.Cluster.Members.Values.Select(row => row.Name).Order());
        Assert.Contains(
            cluster.DiskOf(lagging.Statistics.Self.Name).List("/data/member/snap"),
            file => file.EndsWith(".snap", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_missed_membership_change_arrives_with_the_snapshot()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = Dialect.Etcd34, SnapshotCount = 100, StrictReconfigCheck = false },
            "a", "b", "c", "d");
        var lagging = await IsolateFollowerAsync(cluster);
        var leader = cluster.FindLeader()!;
        var removed = cluster.Members.First(member => member != leader && member != lagging);
        Assert.IsType<MembershipResult.Done>(await cluster.TickUntilDoneAsync(
            leader.Changes.RemoveAsync(removed.Id, isForced: false, CancellationToken.None).AsTask()));
        await WriteBeyondRetentionAsync(cluster);

        cluster.Network.Reconnect(lagging.Id);
        await cluster.TickUntilAsync(() => RunningCluster.Read(lagging, "/last") == "x", "the follower to catch up");
        var remaining = cluster.Members.First(member => member != leader && member != lagging && member != removed);
        cluster.Network.Isolate(remaining.Id); // Now the quorum needs the member that lagged.
        await cluster.PutAsync(leader, "/after", "y");

        Assert.Equal(leader.Cluster.Members.Keys, lagging.Cluster.Members.Keys);
        Assert.Contains(removed.Id, lagging.Cluster.Removed);
    }

    [Fact]
    public async Task A_snapshot_counts_as_applied_when_the_store_holds_it_and_quorum_reads_wait_for_that()
    {
        await using var cluster = await FoundAsync(Dialect.Etcd34);
        var lagging = await IsolateFollowerAsync(cluster);
        await WriteBeyondRetentionAsync(cluster);
        cluster.Network.SnapshotBytesMax = 100;
        cluster.Network.Reconnect(lagging.Id);
        var read = lagging.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        await cluster.TickUntilAsync(() => cluster.Network.SnapshotCount >= 2, "the snapshot to break off");
        Assert.False(read.IsCompleted); // The read has its index and waits for the store to reach it.
        var applied = lagging.Progress.AppliedIndex;
        var (syncs, early) = (0, 0);
        cluster.DiskOf(lagging.Statistics.Self.Name).Syncing = _ =>
        {
            syncs++;
            var isOld = RunningCluster.Read(lagging, "/last") is null;
            early += isOld && (read.IsCompleted || lagging.Progress.AppliedIndex != applied) ? 1 : 0;
        };

        cluster.Network.SnapshotBytesMax = int.MaxValue;

        Assert.Null(await cluster.TickUntilDoneAsync(read));
        Assert.Equal("x", RunningCluster.Read(lagging, "/last"));
        Assert.NotEqual(0, syncs);
        Assert.Equal(0, early);
    }

    [Fact]
    public async Task A_received_snapshot_survives_a_crash()
    {
        await using var cluster = await FoundAsync(Dialect.Etcd34);
        var lagging = await IsolateFollowerAsync(cluster);
        var name = lagging.Statistics.Self.Name;
        await WriteBeyondRetentionAsync(cluster);
        cluster.Network.Reconnect(lagging.Id);
        await cluster.TickUntilAsync(() => RunningCluster.Read(lagging, "/last") == "x", "the follower to catch up");

        await cluster.CrashAsync(name, CrashKind.LoseUnsynced);
        var restarted = await cluster.RestartAsync(name);

        Assert.Equal("x", RunningCluster.Read(restarted, "/last")); // Before it has received any message.
        await cluster.LeaderAsync();
        await cluster.PutAsync(restarted, "/after", "y");
    }

    [Fact]
    public async Task A_watch_that_would_miss_events_is_closed_and_one_for_a_future_index_stays_open()
    {
        await using var cluster = await FoundAsync(Dialect.Etcd34);
        var lagging = await IsolateFollowerAsync(cluster);
        var future = lagging.V2Store.CurrentIndex + 100_000;
        using var present = WatchAll(lagging, sinceIndex: 0);
        using var distant = WatchAll(lagging, future);
        await WriteBeyondRetentionAsync(cluster);

        cluster.Network.Reconnect(lagging.Id);
        await cluster.TickUntilAsync(() => RunningCluster.Read(lagging, "/last") == "x", "the follower to catch up");

        Assert.Null(await present.NextAsync(CancellationToken.None));
        Assert.True(present.Overflowed);
        Assert.False(distant.NextAsync(CancellationToken.None).AsTask().IsCompleted);
        Assert.IsType<V2WatchResult.Refused>(
            lagging.V2Store.Watch(KeySpaces.Client, recursive: true, stream: true, present.StartIndex + 1));
    }

    private static V2Watcher WatchAll(Member member, ulong sinceIndex) => Assert.IsType<V2WatchResult.Watching>(
        member.V2Store.Watch(KeySpaces.Client, recursive: true, stream: true, sinceIndex)).Watcher;

    private static Task<RunningCluster> FoundAsync(Dialect dialect) => RunningCluster.BootstrapAsync(
        options => options with { Dialect = dialect, SnapshotCount = 100 }, "a", "b", "c");

    private static async Task<Member> IsolateFollowerAsync(RunningCluster cluster)
    {
        var leader = await cluster.LeaderAsync();
        var lagging = cluster.Members.First(member => member != leader);
        cluster.Network.Isolate(lagging.Id);
        return lagging;
    }

    private static Task WriteBeyondRetentionAsync(RunningCluster cluster) => WriteAsync(cluster, EntriesKept + 300);

    private static async Task WriteAsync(RunningCluster cluster, int count)
    {
        var leader = await cluster.TickUntilDoneAsync(Task.FromResult(cluster.FindLeader()!));
        for (var written = 0; written < count; written += 500)
        {
            var puts = Enumerable.Range(written, 500).Select(
                i => leader.Proposals.ProposeAsync(RunningMember.Put($"/k/{i % 50}", $"{i}"), CancellationToken.None).AsTask());
            await cluster.TickUntilDoneAsync(Task.WhenAll(puts));
        }

        // Without pre-vote, a member that returns deposes the leader. The next one must have compacted its log too.
        foreach (var member in cluster.Members)
        {
            await cluster.SnapshotsSavedAsync(member);
        }

        await cluster.PutAsync(leader, "/last", "x");
        await cluster.TickAsync(2);
    }
}
