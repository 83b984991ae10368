using System.Collections.Immutable;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;

namespace Netcd.Server.Counters;

/// <summary>Counts v3 key operations and watches on this member. Thread-safe.</summary>
public sealed class MvccCounters
{
    private long _ranges;
    private long _puts;
    private long _putBytes;
    private long _deletes;
    private long _txns;
    private long _events;
    private long _watches;
    private long _watchStreams;
    private long _slowWatches;
    private long _pendingEvents;
    private long _compactedChanges;
    private long _grantedLeases;
    private long _revokedLeases;

    public long Ranges => Volatile.Read(ref _ranges);

    public long Puts => Volatile.Read(ref _puts);

    /// <summary>Total bytes of keys and values put.</summary>
    public long PutBytes => Volatile.Read(ref _putBytes);

    public long Deletes => Volatile.Read(ref _deletes);

    /// <summary>Transactions with more than one operation, as in etcd.</summary>
    public long Txns => Volatile.Read(ref _txns);

    /// <summary>Events sent to watches.</summary>
    public long Events => Volatile.Read(ref _events);

    /// <summary>The current number of watches.</summary>
    public long Watches => Volatile.Read(ref _watches);

    /// <summary>The current number of watch streams.</summary>
    public long WatchStreams => Volatile.Read(ref _watchStreams);

    /// <summary>Watches whose clients have not yet read what was sent to them.</summary>
    public long SlowWatches => Volatile.Read(ref _slowWatches);

    /// <summary>Events that are being sent to watches.</summary>
    public long PendingEvents => Volatile.Read(ref _pendingEvents);

    /// <summary>Key versions removed by compaction.</summary>
    public long CompactedChanges => Volatile.Read(ref _compactedChanges);

    public long GrantedLeases => Volatile.Read(ref _grantedLeases);

    public long RevokedLeases => Volatile.Read(ref _revokedLeases);

    /// <summary>Latency metrics.</summary>
    public MvccHistograms Times { get; } = new();

    public RequestHistograms RequestTimes { get; } = new();

    public WatchHistograms WatchTimes { get; } = new();

    /// <summary>Counts an applied request.</summary>
    /// <param name="request">The request.</param>
    /// <param name="result">Its result.</param>
    public void Count(MvccRequest request, V3Result result)
    {
        Interlocked.Add(ref _putBytes, PutBytesOf(request, result));
        Count(result);
    }

    /// <summary>Counts the result of a read, a lease operation or a compaction.</summary>
    public void Count(V3Result result)
    {
        switch (result)
        {
            case V3Result.Found when !ReferenceEquals(result, V3Result.Found.Skipped):
                Interlocked.Increment(ref _ranges);
                break;
            case V3Result.Put:
                Interlocked.Increment(ref _puts);
                break;
            case V3Result.Deleted:
                Interlocked.Increment(ref _deletes);
                break;
            case V3Result.Granted granted:
                Interlocked.Increment(ref _grantedLeases);
                Times.RecordLeaseTtl(granted.Lease.TtlSeconds);
                break;
            case V3Result.Compacted compacted:
                Interlocked.Add(ref _compactedChanges, compacted.Changes);
                break;
            case V3Result.Txn txn:
                CountOperations(txn);
                if (HasSeveralOperations(txn))
                {
                    Interlocked.Increment(ref _txns);
                }

                break;
        }
    }

    /// <param name="keys">The number of keys deleted with the lease.</param>
    public void CountRevocation(int keys)
    {
        Interlocked.Increment(ref _revokedLeases);
        Interlocked.Add(ref _deletes, keys);
    }

    public void CountEvents(int count) => Interlocked.Add(ref _events, count);

    public void AddWatches(int delta) => Interlocked.Add(ref _watches, delta);

    public void AddWatchStreams(int delta) => Interlocked.Add(ref _watchStreams, delta);

    public void AddSlowWatches(int delta) => Interlocked.Add(ref _slowWatches, delta);

    public void AddPendingEvents(int delta) => Interlocked.Add(ref _pendingEvents, delta);

    /// <summary>As in etcd, the ranges that only another member reads do not count.</summary>
    private static bool HasSeveralOperations(V3Result.Txn txn)
    {
        var count = 0;
        foreach (var result in txn.Results)
        {
            count += result is V3Result.Txn ? 2 : ReferenceEquals(result, V3Result.Found.Skipped) ? 0 : 1;
        }

        return count > 1;
    }

    private static long PutBytesOf(MvccRequest request, V3Result result) => (request, result) switch
    {
        (PutRequest put, V3Result.Put) => put.Key.Length + put.Value.Length,
        (TxnRequest txn, V3Result.Txn done) => PutBytesOf(done.Succeeded ? txn.Success : txn.Failure, done.Results),
        _ => 0,
    };

    private static long PutBytesOf(ImmutableArray<MvccRequest> requests, ImmutableArray<V3Result> results)
    {
        var bytes = 0L;
        for (var i = 0; i < Math.Min(requests.Length, results.Length); i++)
        {
            bytes += PutBytesOf(requests[i], results[i]);
        }

        return bytes;
    }

    private void CountOperations(V3Result.Txn txn)
    {
        foreach (var result in txn.Results)
        {
            if (result is V3Result.Txn nested)
            {
                CountOperations(nested);
            }
            else
            {
                Count(result);
            }
        }
    }
}
