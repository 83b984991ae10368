using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Server.Proposals;

namespace Netcd.Server.V3.Compaction;

/// <summary>Makes the leader propose compactions of the v3 store, on the same schedule as etcd. Driver thread only.</summary>
internal sealed class AutoCompaction(
    RaftNode node, MvccReader revisions, CompactionRule own, PeerSettings settings, RequestIdSequence requestIds, TimeProvider time)
{
    private const int SamplesPerInterval = 10;

    private static readonly TimeSpan IntervalMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan IntervalByRevisions = TimeSpan.FromMinutes(5);

    private readonly Queue<(long At, long Revision)> _samples = []; // Followers sample too, since one of them may become the leader.
    private readonly long _startedAt = time.GetTimestamp();
    private long? _sampledAt;
    private long? _compactedAt;

    /// <summary>The interval between compactions after the first one.</summary>
    private TimeSpan _interval;

    /// <summary>Call it in each driver iteration.</summary>
    /// <param name="acceptsProposals">Whether this member currently accepts proposals.</param>
    public void Observe(bool acceptsProposals)
    {
        if (own == CompactionRule.KeepAll || (_sampledAt is { } last && time.GetElapsedTime(last) < _interval / SamplesPerInterval))
        {
            return;
        }

        var rule = settings.Safer.Extend(own);
        var now = time.GetTimestamp();
        _interval = rule.Revisions > 0 ? IntervalByRevisions : rule.Period < IntervalMax ? rule.Period : IntervalMax;
        _sampledAt = now;
        _samples.Enqueue((now, revisions.CurrentRevision));
        while (_samples.Count > 1 && time.GetElapsedTime(_samples.ElementAt(1).At) >= rule.Period)
        {
            _samples.Dequeue();
        }

        var isDue = _compactedAt is { } before
            ? time.GetElapsedTime(before) >= _interval
            : time.GetElapsedTime(_startedAt) >= (rule.Revisions > 0 ? _interval : rule.Period);
        var revision = rule.Revisions > 0 ? revisions.CurrentRevision - rule.Revisions : _samples.Peek().Revision;
        var isOldEnough = rule == own || time.GetElapsedTime(_samples.Peek().At) >= rule.Period; // The period may have just grown.
        if (isDue && isOldEnough && acceptsProposals && node.Role == RaftRole.Leader
            && revision > Math.Max(revisions.CompactedRevision, 1))
        {
            _compactedAt = now;
            node.Propose(V3CommandCodec.EncodeCompaction(requestIds.Next(), revision));
        }
    }
}
