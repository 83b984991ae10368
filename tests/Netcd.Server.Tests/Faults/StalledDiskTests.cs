using System.Collections.Concurrent;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Driver;
using Netcd.Server.Memory;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Tests.Cluster;
using Netcd.Server.Tests.Running;
using Netcd.Store.V2;
using Netcd.Store.V2.Watching;
using Netcd.TestKit.Files;
using Netcd.TestKit.Time;
using Netcd.Wire;

namespace Netcd.Server.Tests.Faults;

/// <summary>A member whose syncs do not return.</summary>
public sealed class StalledDiskTests
{
    [Fact]
    public async Task A_single_member_waits_for_its_sync_reports_the_stall_and_recovers()
    {
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(disk);
        var member = running.Member;
        using (var stall = new SyncStall(disk))
        {
            var put = member.Proposals.ProposeAsync(RunningMember.Put("/a", "1"), CancellationToken.None).AsTask();
            await stall.Begun;
            Assert.NotNull((await member.ReadStatusAsync()).Members[0].Match); // The driver responds.
            Assert.Null(running.Read("/a"));

            var begunAt = running.Clock.GetTimestamp();
            await running.TickUntilAsync(() => Task.FromResult(member.Disk.IsStalled));
            Assert.True(running.Clock.GetElapsedTime(begunAt) >= member.RequestTimeout - running.Options.HeartbeatInterval);

            Assert.True(running.Log.Has("this member's disk hangs"));
            Assert.False(await member.IsHealthyAsync(TimeSpan.FromSeconds(1), CancellationToken.None));
            Assert.Same(ProposalResult.DiskStalled, await member.Proposals.ProposeAsync(RunningMember.Put("/b", "1"), default));
            Assert.False(member.FallingBehind.IsCancellationRequested); // Nothing can happen without it.
            Assert.False(put.IsCompleted && await put is ProposalResult.V2Applied);
        }

        await running.TickUntilAsync(() => Task.FromResult(running.Log.Has("disk responds again")));
        await running.PutAsync("/b", "2");
        Assert.Equal("1", running.Read("/a"));
    }

    [Fact]
    public async Task A_commit_to_db_that_hangs_is_reported_while_writes_go_on()
    {
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(
            disk, new MemberOptions { Name = "default", DataDirectory = "/data", ServesV3 = true });
        var member = running.Member;
        var put = V3ReplicationTests.Put("k", "v");
        using var stall = new SyncStall(disk, suffix: "/db");
        await member.Proposals.ProposeRequestAsync(EntryKind.Put, put, int.MaxValue, CancellationToken.None);

        while (member.CommitWait <= running.Options.RequestTimeout)
        {
            running.Clock.Advance(running.Options.HeartbeatInterval);
            await member.ReadStatusAsync();
        }

        Assert.Equal(1, running.Log.Count("a commit to db in /data has been running"));
        Assert.IsType<ProposalResult.V3Applied>(await member.Proposals.ProposeRequestAsync(EntryKind.Put, put, int.MaxValue, default));
    }

    [Fact]
    public async Task A_small_put_passes_the_large_ones_that_wait_for_a_commit()
    {
        var disk = new MemoryFileSystem();
        var memory = new MemoryBudget(160 * MemoryBudget.MiB);
        await using var running = await RunningMember.StartAsync(
            disk, new MemberOptions { Name = "default", DataDirectory = "/data", ServesV3 = true, Memory = memory });
        using var stall = new SyncStall(disk, suffix: "/db");

        await PutAsync(memory.UnsavedBytesMax);
        Assert.Equal((true, false), (Admits(1000), Admits(100_000)));

        await PutAsync(memory.CommitBytes);
        Assert.False(Admits(1000));

        async Task PutAsync(long bytes) => Assert.IsType<ProposalResult.V3Applied>(await running.Member.Proposals.ProposeRequestAsync(
            EntryKind.Put, V3ReplicationTests.Put("k", new string('x', (int)bytes)), int.MaxValue, CancellationToken.None));

        bool Admits(long bytes)
        {
            using var room = new Server.Scheduling.Reservation();
            return running.Member.V3.Quota.TryReserve(room, bytes);
        }
    }

    [Fact]
    public async Task A_long_commit_that_makes_progress_is_no_stall()
    {
        var disk = new MemoryFileSystem();
        var memory = new MemoryBudget(160 * MemoryBudget.MiB);
        await using var running = await RunningMember.StartAsync(
            disk, new MemberOptions { Name = "default", DataDirectory = "/data", ServesV3 = true, Memory = memory });
        var member = running.Member;
        TaskCompletionSource? turn = null;
        disk.Syncing = path =>
        {
            if (path.EndsWith("/db", StringComparison.Ordinal))
            {
                TestLoop.Block((turn = new()).Task);
            }
        };
        var put = V3ReplicationTests.Put("k", new string('x', (int)memory.UnsavedBytesMax));
        await member.Proposals.ProposeRequestAsync(EntryKind.Put, put, int.MaxValue, CancellationToken.None);

        var wasStalled = false;
        for (var sync = 1; sync <= 4; sync++)
        {
            await MemberLoop.OfTest.WhenIdleAsync();
            while (member.CommitWait < sync * running.Options.RequestTimeout / 3)
            {
                running.Clock.Advance(running.Options.HeartbeatInterval);
                await member.ReadStatusAsync();
                wasStalled |= member.Disk.IsStalled;
            }

            turn!.SetResult();
        }

        disk.Syncing = null;
        await running.TickUntilAsync(() => Task.FromResult(member.V3.Store.ReadSize().UnsavedBytes == 0));
        Assert.False(wasStalled);
    }

    [Fact]
    public async Task A_leader_whose_disk_hangs_tries_each_live_follower_once_and_then_steps_down()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c", "d", "e");
        var leader = await cluster.LeaderAsync();
        var followers = cluster.Members.Where(member => member != leader).OrderBy(static member => member.Id).ToList();
        var targets = new ConcurrentQueue<MemberId>();
        cluster.Network.ShouldDrop = message =>
        {
            if (message.Type == MessageType.TimeoutNow)
            {
                targets.Enqueue(message.To);
            }

            return message.Type == MessageType.TimeoutNow;
        };
        using (new SyncStall(cluster.DiskOf(leader.Statistics.Self.Name)))
        {
            await leader.Proposals.ProposeAsync(RunningMember.Put("/a", "1"), CancellationToken.None);
            await Task.WhenAll(followers.Select(static follower => follower.DrainInboxAsync())); // All have synced it.
            cluster.Network.Isolate(followers[0].Id);

            for (var tick = 0; tick < 100 && leader.Progress.Role == RaftRole.Leader; tick++)
            {
                await cluster.TickAsync(1);
            }

            Assert.NotEqual(RaftRole.Leader, leader.Progress.Role);
            Assert.Equal(followers.Skip(1).Select(static follower => follower.Id), targets.Order());
        }

        cluster.Network.ShouldDrop = static _ => false;
    }

    [Fact]
    public async Task A_follower_responds_before_its_sync_and_a_kill_then_keeps_the_write()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var (follower, disk) = await FindFollowerAsync(cluster);
        MemoryFileSystem killed;
        using (new SyncStall(disk))
        {
            Assert.IsType<ProposalResult.V2Applied>(await follower.Proposals.ProposeAsync(RunningMember.Put("/a", "1"), default));
            Assert.IsType<ProposalResult.V2Applied>(await follower.Proposals.ProposeAsync(RunningMember.Put("/a", "2"), default));
            killed = disk.Crash(CrashKind.KillProcess, seed: 0);
        }

        var options = cluster.OptionsOf(follower.Statistics.Self.Name) with { ForceNewCluster = true, ForceDespiteQuorum = true };
        await using var copy = await RunningMember.StartAsync(killed, options);
        Assert.Equal("2", copy.Read("/a"));
    }

    [Fact]
    public async Task A_follower_whose_disk_hangs_gives_its_watches_their_events_and_then_ends_them()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var (follower, disk) = await FindFollowerAsync(cluster);
        var leader = cluster.FindLeader()!;
        var watching = follower.V2Store.Watch(KeySpaces.Client, recursive: true, stream: true, sinceIndex: 0);
        using var watcher = Assert.IsType<V2WatchResult.Watching>(watching).Watcher;
        using var stall = new SyncStall(disk);

        await leader.Proposals.ProposeAsync(RunningMember.Put("/a", "1"), CancellationToken.None);
        Assert.NotNull(await watcher.NextAsync(CancellationToken.None));
        await cluster.TickUntilAsync(() => follower.Disk.IsStalled, "the stall");

        Assert.Null(await watcher.NextAsync(CancellationToken.None));
    }

    [Fact]
    public async Task A_follower_takes_no_more_entries_at_its_byte_limit_and_catches_up_later()
    {
        var memory = new MemoryBudget(160 * MemoryBudget.MiB);
        await using var cluster = await RunningCluster.BootstrapAsync(options => options with { Memory = memory }, "a", "b", "c");
        var (follower, disk) = await FindFollowerAsync(cluster);
        var leader = cluster.FindLeader()!;
        var value = new string('x', (int)MemoryBudget.MiB);
        MemberLoop.OfTest.WritesWaitForSyncs = true;
        using (new SyncStall(disk))
        {
            for (var i = 0; i < 16; i++)
            {
                var put = RunningMember.Put("/a", $"{i}{value}");
                Assert.IsType<ProposalResult.V2Applied>(await cluster.DoAsync(leader, put));
                Assert.True(i >= 9 || follower.Disk.Problem is not DiskProblem.BackedUp, "nine of ten MiB are no backlog");
            }

            Assert.True(follower.Disk.Problem is DiskProblem.BackedUp or DiskProblem.Stalled);
            Assert.InRange(follower.UnsyncedBytes, memory.UnsavedBytesMax, memory.UnsavedBytesMax + (3 * MemoryBudget.MiB));
        }

        MemberLoop.OfTest.WritesWaitForSyncs = false;
        await cluster.TickUntilAsync(() => RunningCluster.Read(follower, "/a") == $"15{value}", "the follower has caught up");
    }

    [Fact]
    public async Task A_leader_whose_db_hangs_beside_a_healthy_WAL_ends_its_watches_and_hands_over()
    {
        var memory = new MemoryBudget(16 * MemoryBudget.MiB);
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { ServesV3 = true, Memory = options.Name == "a" ? memory : options.Memory }, "a", "b", "c");
        await cluster.PublishedAsync();
        var stalled = cluster["a"];
        if (await cluster.LeaderAsync() is var leader && leader != stalled)
        {
            await cluster.TickUntilDoneAsync(leader.TransferLeadershipAsync(stalled.Id));
        }

        using (new SyncStall(cluster.DiskOf("a"), suffix: "/db"))
        {
            var put = V3ReplicationTests.Put("k", new string('x', (int)memory.UnsavedBytesMax));
            var proposal = stalled.Proposals.ProposeRequestAsync(EntryKind.Put, put, int.MaxValue, default).AsTask();
            Assert.IsType<ProposalResult.V3Applied>(await cluster.TickUntilDoneAsync(proposal));
            await cluster.TickUntilAsync(() => stalled.Disk.IsStalled, "the stall");

            Assert.True(stalled.FallingBehind.IsCancellationRequested);
            await cluster.TickAsync(1);
            Assert.True(cluster.FindLeader() is { } next && next != stalled);
        }

        await cluster.TickUntilAsync(() => !stalled.Disk.IsStalled, "the disk responds");
    }

    private static async Task<(Member Follower, MemoryFileSystem Disk)> FindFollowerAsync(RunningCluster cluster)
    {
        var leader = await cluster.LeaderAsync();
        await cluster.SettleAsync();
        var follower = cluster.Members.First(member => member != leader);
        return (follower, cluster.DiskOf(follower.Statistics.Self.Name));
    }
}
