using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Transport;

namespace Netcd.Server.Membership;

/// <summary>Keeps <see cref="MemberMarkers.HasLostQuorum"/> current, for a member that runs with <c>--force-despite-quorum</c>.</summary>
/// <remarks>
/// At a start, peers that boot late after a power cut look like peers that are lost. Only the run before can tell them apart: before a
/// failover, the survivor outlives its quorum.
/// </remarks>
internal sealed class QuorumLossRecorder(
    ClusterMembership membership, IPeerTransport peers, RaftProgress progress, MemberMarkers markers, MemberOptions options, ILogger logger)
{
    private readonly Lock _gate = new();
    private bool _isStopped;

    private bool ReachesQuorum
    {
        get
        {
            var voters = membership.Current.Members.Values.Where(static member => !member.IsLearner).ToList();
            return voters.Count(voter => voter.Id == membership.Id || peers.ActiveSince(voter.Id) is not null) >= Majority.Of(voters.Count);
        }
    }

    /// <summary>Call it once the member has started. It takes two samples for a loss, so that an election is none.</summary>
    public async Task RunAsync(TimeProvider time, CancellationToken stopping)
    {
        for (var wasLost = false; ;)
        {
            await Task.Delay(options.ElectionTimeout, time, stopping);
            var isLost = progress.Leader == MemberId.None || !ReachesQuorum;
            if (wasLost)
            {
                await options.Threads.Run(() => Record(isLost, isLast: false));
            }

            wasLost = isLost;
        }
    }

    /// <summary>A failover script may stop the survivor before the next sample.</summary>
    public void RecordAtStop() => Record(!ReachesQuorum, isLast: true);

    private void Record(bool isLost, bool isLast)
    {
        using var scope = _gate.EnterScope();
        try
        {
            if (!_isStopped && (isLost || !isLast))
            {
                markers.HasLostQuorum = isLost;
            }
        }
        catch (IOException failure)
        {
            MemberLog.QuorumLossNotSaved(logger, failure.Message);
        }

        _isStopped |= isLast;
    }
}
