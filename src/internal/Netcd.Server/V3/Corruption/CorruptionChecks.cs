using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Transport.Inquiry;
using Netcd.Wire;

namespace Netcd.Server.V3.Corruption;

/// <summary>The leader's corruption checks, which compare its v3 keys with those of all others.</summary>
/// <remarks>Different checks may run at once, but each only once at a time.</remarks>
internal sealed class CorruptionChecks(
    ClusterMembership membership,
    MvccStore store,
    KeyHashes own,
    PeerHashes peers,
    Proposer proposals,
    TimeSpan timeout,
    ILogger logger)
{
    private long _checkedCompaction;

    private int MemberCount => membership.Current.Members.Count;

    /// <summary>Compares the newest revision, and raises the CORRUPT alarm at a difference.</summary>
    public async Task CheckNewestAsync(CancellationToken cancellationToken)
    {
        var hash = (await own.ComputeAsync(revision: 0, cancellationToken)).Hash!.Value;
        var others = await peers.FetchAllAsync(hash.Revision, timeout, cancellationToken);
        if (await proposals.ConfirmLeadershipAsync(cancellationToken) is not null)
        {
            return;
        }

        var byHash = hash.IsOfEmptiedStore && proposals.MayHaveEtcds ? null : peers.Compare(hash.Hash, hash.Compacted, others);
        if ((byHash ?? FindMembersAhead(others)) is { } dispute)
        {
            await RaiseAlarmAsync(hash.Revision, dispute, cancellationToken);
        }

        MemberLog.PeriodicCheckFinished(logger, others.Count);
    }

    /// <summary>Compares the hashes of new compactions, newest first, until all members have the same one or a difference shows.</summary>
    public async Task CheckCompactionsAsync(CancellationToken cancellationToken)
    {
        var count = 0;
        foreach (var compaction in store.CompactionHashes.Reverse().TakeWhile(recorded => recorded.Revision > _checkedCompaction))
        {
            if (await own.ComputeAsync(compaction) is not { } hash)
            {
                continue;
            }

            count++;
            var others = await peers.FetchAllAsync(compaction.Revision, timeout, cancellationToken);
            var dispute = peers.Compare(hash, compaction.Previous, others);
            if (dispute is null
                ? others.Values.Count(other => other.Compacted == compaction.Previous) == MemberCount - 1
                : await RaiseAlarmAsync(compaction.Revision, dispute, cancellationToken))
            {
                _checkedCompaction = compaction.Revision; // Ends the loop.
            }
        }

        MemberLog.CompactionCheckFinished(logger, count);
    }

    /// <summary>After a read index, this member has applied all that the others had when they responded.</summary>
    private HashDispute? FindMembersAhead(Dictionary<MemberId, RemoteHash> others)
    {
        var (revision, compacted) = (store.CurrentRevision, store.CompactedRevision);
        var expected = $"at most revision {revision} and compaction {compacted}";
        return HashDispute.Find(others.Select(other => (other.Key, Describe(other.Value))).Prepend((membership.Id, expected)), MemberCount);

        string Describe(RemoteHash other) => other.Revision > revision || other.Compacted > compacted ? "a later one" : expected;
    }

    /// <returns>Whether all alarms are active.</returns>
    private async Task<bool> RaiseAlarmAsync(long revision, HashDispute dispute, CancellationToken cancellationToken)
    {
        MemberLog.RaisesCorruptAlarm(logger, string.Join(", ", dispute.Blamed), revision, dispute.Description);
        var alarms = dispute.Blamed.Select(static member => new Alarm(member.Value, AlarmKind.Corrupt)).ToArray();
        foreach (var alarm in alarms.Except(store.Alarms.List(AlarmKind.Corrupt)))
        {
            await proposals.ProposeRequestAsync(EntryKind.Alarm, V3CommandCodec.EncodeActivation(alarm), int.MaxValue, cancellationToken);
        }

        return !alarms.Except(store.Alarms.List(AlarmKind.Corrupt)).Any();
    }
}
