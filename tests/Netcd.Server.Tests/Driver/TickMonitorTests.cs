using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Counters;
using Netcd.Server.Driver;
using Netcd.Server.Options;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Driver;

public class TickMonitorTests
{
    private static readonly MemberId Self = new(1);
    private static readonly MemberId Other = new(2);

    /// <summary>Varies the time between two ticks, which should be 100 ms apart.</summary>
    [Theory]
    [InlineData(RaftRole.Leader, 100, false)]
    [InlineData(RaftRole.Leader, 200, false)]
    [InlineData(RaftRole.Leader, 201, true)] // For example, the driver waited for the disk.
    [InlineData(RaftRole.Follower, 1000, false)] // A follower sends no heartbeats.
    public void A_leader_whose_heartbeats_are_late_warns(RaftRole role, int elapsedMs, bool isWarned)
    {
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        var log = new LineLogger();
        var node = NodeIn(role);
        var delays = new DelayCounters();
        var monitor = new TickMonitor(
            new MemberOptions { Name = "a", DataDirectory = "/data", AdvancesElectionTicks = false },
            Dialect.Etcd34,
            peers: null!, // Only used to fast-forward the first election.
            delays,
            clock,
            log);

        monitor.Observe(node);
        clock.Advance(TimeSpan.FromMilliseconds(elapsedMs));
        monitor.Observe(node);

        Assert.Equal(isWarned ? 1 : 0, delays.LateHeartbeats);
        Assert.Equal(
            isWarned,
            log.Lines.Any(line => line.StartsWith("failed to send out heartbeat on time", StringComparison.Ordinal)));
    }

    private static RaftNode NodeIn(RaftRole role)
    {
        var node = new RaftNode(
            new RaftConfig { Id = Self, ElectionTicks = 10, Seed = 1, Dialect = Dialect.Etcd34 },
            new PersistedRaftState { Configuration = new Configuration { Voters = [Self, Other] } });
        if (role == RaftRole.Leader)
        {
            node.Campaign();
            node.Step(new Message { Type = MessageType.VoteResponse, From = Other, To = Self, Term = 1 });
        }

        Assert.Equal(role, node.Role);
        return node;
    }
}
