using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Instruments;

namespace Netcd.Server.Stats;

/// <summary>Counts what was done with the keys of the v3 API on this member, and who watches them. Thread-safe.</summary>
public sealed class KeyCounts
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

    /// <summary>All that they put, keys and values.</summary>
    public long PutBytes => Volatile.Read(ref _putBytes);

    public long Deletes => Volatile.Read(ref _deletes);

    /// <summary>Those with more than one operation, as in etcd.</summary>
    public long Txns => Volatile.Read(ref _txns);

    /// <summary>What watches were told.</summary>
    public long Events => Volatile.Read(ref _events);

    /// <summary>How many there are now.</summary>
    public long Watches => Volatile.Read(ref _watches);

    /// <summary>How many clients have them now.</summary>
    public long WatchStreams => Volatile.Read(ref _watchStreams);

    /// <summary>How many of them belong to clients that have not taken yet what they were sent.</summary>
    public long SlowWatches => Volatile.Read(ref _slowWatches);

    /// <summary>What watches are being told now.</summary>
    public long PendingEvents => Volatile.Read(ref _pendingEvents);

    /// <summary>What compactions gave up.</summary>
    public long CompactedChanges => Volatile.Read(ref _compactedChanges);

    public long GrantedLeases => Volatile.Read(ref _grantedLeases);

    public long RevokedLeases => Volatile.Read(ref _revokedLeases);

    /// <summary>How long some of it took.</summary>
    public RevisionTimes Times { get; } = new();

    /// <summary>Takes in what the log has changed.</summary>
    /// <param name="request">The request that was applied.</param>
    /// <param name="result">What became of that.</param>
    public void Count(KeyRequest request, KeyResult result)
    {
        Interlocked.Add(ref _putBytes, PutBytesOf(request, result));
        Count(result);
    }

    /// <summary>Takes in what was read, or became of leases and compactions.</summary>
    public void Count(KeyResult result)
    {
        switch (result)
        {
            case KeyResult.Found when !ReferenceEquals(result, KeyResult.Found.Skipped):
                Interlocked.Increment(ref _ranges);
                break;
            case KeyResult.Put:
                Interlocked.Increment(ref _puts);
                break;
            case KeyResult.Deleted:
                Interlocked.Increment(ref _deletes);
                break;
            case KeyResult.Granted granted:
                Interlocked.Increment(ref _grantedLeases);
                Times.Granted(granted.Lease.TtlSeconds);
                break;
            case KeyResult.Compacted compacted:
                Interlocked.Add(ref _compactedChanges, compacted.Changes);
                break;
            case KeyResult.Txn txn:
                CountOperations(txn);
                if (txn.Results is [_, _, ..] or [KeyResult.Txn])
                {
                    Interlocked.Increment(ref _txns);
                }

                break;
        }
    }

    /// <param name="keys">How many keys went with the lease.</param>
    public void CountRevocation(int keys)
    {
        Interlocked.Increment(ref _revokedLeases);
        Interlocked.Add(ref _deletes, keys);
    }

    public void CountEvents(int count) => Interlocked.Add(ref _events, count);

    /// <param name="change">How many watches there are more.</param>
    public void ChangeWatches(int change) => Interlocked.Add(ref _watches, change);

    /// <param name="change">How many clients with watches there are more.</param>
    public void ChangeWatchStreams(int change) => Interlocked.Add(ref _watchStreams, change);

    /// <param name="change">How many watches wait for their client more than before.</param>
    public void ChangeSlowWatches(int change) => Interlocked.Add(ref _slowWatches, change);

    /// <param name="change">How many events are on their way more than before.</param>
    public void ChangePendingEvents(int change) => Interlocked.Add(ref _pendingEvents, change);

    private static long PutBytesOf(KeyRequest request, KeyResult result) => (request, result) switch
    {
        (PutRequest put, KeyResult.Put) => put.Key.Length + put.Value.Length,
        (TxnRequest txn, KeyResult.Txn done) => (done.Succeeded ? txn.Success : txn.Failure).Zip(done.Results, PutBytesOf).Sum(),
        _ => 0,
    };

    private void CountOperations(KeyResult.Txn txn)
    {
        foreach (var result in txn.Results)
        {
            if (result is KeyResult.Txn nested)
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
