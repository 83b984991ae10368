using Netcd.Mvcc;
using Netcd.Mvcc.History;
using Netcd.Server.Cluster;
using Netcd.Server.Counters;
using Netcd.Server.Scheduling;
using Netcd.Server.State;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.V3.Corruption;

/// <summary>Hashes this member's v3 keys for a comparison with other members, on a dedicated thread if it takes long.</summary>
public sealed class KeyHashes
{
    private readonly MvccStore _store;
    private readonly ClusterMembership _membership;
    private readonly Func<bool> _mayBeCompared;
    private readonly MvccCounters _counts;
    private readonly IMemberThreads _threads;
    private readonly TimeProvider _time;
    private volatile bool _wasAsked;

    internal KeyHashes(
        MvccStore store, ClusterMembership membership, Func<bool> mayBeCompared, MvccCounters counts, IMemberThreads threads,
        TimeProvider time) =>
        (_store, _membership, _mayBeCompared, _counts, _threads, _time) = (store, membership, mayBeCompared, counts, threads, time);

    /// <summary>Whether compactions are hashed. Off while the log is replayed at startup. Driver thread only.</summary>
    internal bool RecordsCompactions { get; set; }

    private LongWork FullScan => new(_store.ReadSize().Bytes);

    /// <summary>Returns the hash that a peer asks for. At a recent compaction it is the recorded one. Thread-safe.</summary>
    /// <param name="revision">The revision, or 0 for the current one.</param>
    /// <param name="cancellationToken">Ends the scan.</param>
    /// <returns>No hash if the revision is compacted or in the future.</returns>
    public async ValueTask<(RemoteHash? Hash, bool IsFuture)> ComputeForPeerAsync(long revision, CancellationToken cancellationToken)
    {
        if (revision != 0)
        {
            _wasAsked = true; // Only the checks that flags enable name a revision.
        }

        if (_store.CompactionHashes.Find(recorded => recorded.Revision == revision) is { } compaction
            && await ComputeAsync(compaction) is { } known)
        {
            return (new RemoteHash(known, compaction.Previous, _store.CurrentRevision), IsFuture: false);
        }

        var (found, error) = await ComputeAsync(revision, cancellationToken);
        return found is { } hash
            ? (new RemoteHash(hash.Hash, hash.Compacted, hash.Revision), IsFuture: false)
            : (null, error == V3Error.FutureRevision);
    }

    /// <summary>Hashes the store up to a revision, or returns why that is impossible. Thread-safe.</summary>
    internal async ValueTask<(MvccHash? Hash, V3Error Error)> ComputeAsync(long revision, CancellationToken cancellationToken)
    {
        await _threads.SwitchFor(FullScan, cancellationToken);
        var startedAt = _time.GetTimestamp();
        try
        {
            var hash = _store.HashChecksums(revision, out var error, cancellationToken); // A peer that starts waits for it.
            if (hash is not null)
            {
                _counts.Times.RecordKeyHash(_time.GetElapsedTime(startedAt));
            }

            return (hash, error);
        }
        catch (ValueUnavailableException)
        {
            return (null, V3Error.Compacted); // There is nothing to compare. Damage was logged, and fails the reads of its key only.
        }
    }

    internal async Task<uint?> ComputeAsync(CompactionHash compaction)
    {
        if (!compaction.IsComputed)
        {
            await _threads.SwitchFor(FullScan, CancellationToken.None);
        }

        try
        {
            return compaction.Compute();
        }
        catch (ValueUnavailableException)
        {
            return null;
        }
    }

    /// <summary>Starts to hash the compaction that was just applied, unless the previous hash still runs. Driver thread only.</summary>
    /// <remarks>That scans all revisions, so it is skipped while no member has the check on, and none has asked for a hash.</remarks>
    /// <param name="previous">The compacted revision before it.</param>
    internal void RecordCompaction(long previous)
    {
        if (RecordsCompactions && !_membership.IsAlone && (_wasAsked || _mayBeCompared()) && _store.CompactedRevision > 0
            && _store.CompactionHashes is [] or [.., { IsComputed: true }])
        {
            _ = ComputeAsync(_store.RecordCompactionHash(previous));
        }
    }
}
