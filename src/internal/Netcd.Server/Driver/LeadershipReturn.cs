using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Progress;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;

namespace Netcd.Server.Driver;

/// <summary>On a member that avoids the leadership, hands it to another that has kept up for a while. Driver only.</summary>
/// <remarks>The while doubles with each handover, so a member that keeps failing does not make the leadership flap.</remarks>
internal sealed class LeadershipReturn(RaftNode node, SuccessorChoice successors, int electionTicks, ILogger logger)
{
    /// <summary>A check takes place twice in an election timeout.</summary>
    private const int SteadyChecksMin = 4;
    private const int SteadyChecksMax = 256;

    /// <summary>After so many checks without a handover, earlier ones are forgotten.</summary>
    private const int QuietChecks = 1200;

    private readonly int _checkTicks = Math.Max(electionTicks / 2, 1);
    private Dictionary<MemberId, int> _steadyChecks = [];
    private int _neededChecks = SteadyChecksMin;
    private long _checksSinceHandover;
    private long _ticks;
    private ulong _lastCommit;

    public void Tick()
    {
        if (++_ticks % _checkTicks != 0)
        {
            return;
        }

        if (++_checksSinceHandover == QuietChecks)
        {
            _neededChecks = SteadyChecksMin;
        }

        var steady = node.Progress().Where(KeepsUp);
        _steadyChecks = steady.ToDictionary(static follower => follower.Id, follower => _steadyChecks.GetValueOrDefault(follower.Id) + 1);
        _lastCommit = node.CommitIndex;
        if (!node.IsTransferringLeadership
            && successors.HandOver(follower => _steadyChecks.GetValueOrDefault(follower.Id) >= _neededChecks) is { } successor)
        {
            MemberLog.LeadershipReturns(logger, successor);
            _steadyChecks.Clear();
            _neededChecks = Math.Min(2 * _neededChecks, SteadyChecksMax);
            _checksSinceHandover = 0;
        }
    }

    private bool KeepsUp(MemberProgress follower) => !follower.AvoidsLeadership
        && follower.SilentTicks <= _checkTicks && follower.Match >= _lastCommit;
}
