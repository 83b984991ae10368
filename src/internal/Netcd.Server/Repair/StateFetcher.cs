using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Transport;

namespace Netcd.Server.Repair;

/// <summary>Asks one member after the other for a snapshot that replaces a damaged <c>db</c>. Driver only.</summary>
/// <remarks>Nothing is applied while it asks. After a round in vain, a member that has a <c>db</c> serves for a while.</remarks>
internal sealed class StateFetcher(
    RaftNode node, ClusterMembership membership, IPeerTransport peers, SuccessorChoice successors, Func<bool> isReceiving,
    PeerProber prober, MemberOptions options, ILogger logger)
{
    /// <summary>The longest pause between two rounds, in election timeouts.</summary>
    private const int PauseTimeoutsMax = 64;

    private readonly Queue<MemberId> _round = [];
    private int _silentTicks;
    private int _pauseTicks;
    private int _handoverTicks;
    private int _failedRounds;
    private int _handovers;

    /// <summary>Call it on each tick until a snapshot is installed.</summary>
    public void Tick()
    {
        if (node.Role == RaftRole.Leader)
        {
            HandOver(); // A leader cannot stop applying, and cannot send a snapshot either.
        }
        else if (--_pauseTicks <= 0 && !isReceiving() && (node.AwaitsState || !node.IsRestoring))
        {
            Ask();
        }
    }

    public void Reset()
    {
        _round.Clear();
        _silentTicks = _pauseTicks = _handoverTicks = _failedRounds = _handovers = 0;
    }

    private void Ask()
    {
        if (_round.Count == 0)
        {
            foreach (var peer in membership.Current.Members.Keys.Where(IsActive).OrderBy(peer => peer != node.Leader))
            {
                _round.Enqueue(peer);
            }
        }

        if (!_round.TryPeek(out var source))
        {
            return;
        }

        node.AwaitState(source); // Again on each tick: the source may not have applied enough yet.
        if (++_silentTicks < 2 * options.ElectionTicks)
        {
            return;
        }

        _silentTicks = 0;
        _round.Dequeue();
        if (_round.Count == 0)
        {
            node.StopAwaitingState();
            _pauseTicks = node.AwaitsState ? 0 : PauseAfter(_failedRounds);
            if (int.IsPow2(++_failedRounds))
            {
                ReportFailure();
            }
        }
    }

    /// <summary>A member that has moved still gets messages, on the streams that it dials. A snapshot is sent to its listed URL.</summary>
    private void ReportFailure()
    {
        var listed = membership.Current.Members.GetValueOrDefault(node.Id)?.PeerUrls ?? [];
        if (prober.Read().IsLearnerOfEtcds)
        {
            MemberLog.LearnerGetsNoRepair(logger, DamageAdvice.ReplaceLearner);
        }
        else if (RepairOwnerCheck.CheckUrls(options, listed) is { } problem)
        {
            MemberLog.RepairMayBeUnreachable(logger, problem, node.Id);
        }
        else
        {
            MemberLog.RepairHasNoSource(logger);
        }
    }

    /// <summary>Pauses between handovers, since the followers may be damaged too.</summary>
    private void HandOver()
    {
        if (--_handoverTicks <= 0 && successors.HandOver(follower => follower.Match >= node.Compacted.Index) is { } successor)
        {
            _handoverTicks = PauseAfter(_handovers++);
            MemberLog.RepairHandsOver(logger, successor);
        }
    }

    private bool IsActive(MemberId peer) => peer != node.Id && peers.ActiveSince(peer) is not null;

    private int PauseAfter(int failures) => options.ElectionTicks * (int)Math.Min(PauseTimeoutsMax, Math.Pow(2, failures + 1));
}
