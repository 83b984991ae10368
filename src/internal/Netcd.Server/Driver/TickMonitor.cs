using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Counters;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Transport;

namespace Netcd.Server.Driver;

/// <summary>Monitors ticks: speeds up the first election, and warns when heartbeats are late. Driver thread only.</summary>
internal sealed class TickMonitor(
    MemberOptions options, Dialect dialect, IPeerTransport peers, DelayCounters delays, TimeProvider time, ILogger logger)
{
    private const int LateIntervals = 2;
    private static readonly TimeSpan FastForwardWindow = TimeSpan.FromSeconds(5);

    private long? _lastTick;
    private bool _canFastForward = options.AdvancesElectionTicks && !options.ForceNewCluster;
    private int _ticksLeftInWindow = (int)(FastForwardWindow / options.HeartbeatInterval);

    public int PerSecond => (int)Math.Ceiling(TimeSpan.FromSeconds(1) / options.HeartbeatInterval);

    /// <summary>Call it before each tick.</summary>
    public void Observe(RaftNode node)
    {
        var now = time.GetTimestamp();
        if (_lastTick is { } last && node.Role == RaftRole.Leader)
        {
            WarnIfLate(time.GetElapsedTime(last, now), node);
        }

        _lastTick = now;
        if (_canFastForward)
        {
            TryFastForward(node);
        }
    }

    private void WarnIfLate(TimeSpan elapsed, RaftNode node)
    {
        var limit = LateIntervals * options.HeartbeatInterval;
        if (elapsed > limit && node.Configuration.Voters.Count > 1)
        {
            delays.CountLateHeartbeats(followers: node.Configuration.Voters.Count + node.Configuration.Learners.Count - 1);
            MemberLog.HeartbeatLate(logger, options.HeartbeatInterval.TotalMilliseconds, (elapsed - limit).TotalMilliseconds);
            MemberLog.LikelyOverloaded(logger);
        }
    }

    /// <summary>
    /// Skips most of the first election timeout, since a starting member has already been without a leader for long enough. etcd 2.3
    /// does this at once. 3.4 waits for connections to more than one member, whose leader would have been heard by then.
    /// </summary>
    private void TryFastForward(RaftNode node)
    {
        if (node.Leader != MemberId.None || _ticksLeftInWindow-- == 0)
        {
            _canFastForward = false;
        }
        else if (dialect == Dialect.Etcd23)
        {
            FastForward(node, options.ElectionTicks - 1);
        }
        else if (node.Configuration.Voters.Count(voter => peers.ActiveSince(voter) is not null) > 1)
        {
            FastForward(node, options.ElectionTicks - 2);
        }
    }

    private void FastForward(RaftNode node, int ticks)
    {
        _canFastForward = false;
        for (var i = 0; i < ticks; i++)
        {
            node.Tick();
        }
    }
}
