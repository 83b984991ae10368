using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Watching;

namespace Netcd.Mvcc;

/// <summary>The keys of the v3 API at all revisions since the last compaction, to read.</summary>
/// <remarks>
/// Any thread may call it. What is read is that of one revision; reading waits for no write, and no write waits for it. What
/// is returned stays as it is.
/// </remarks>
public class RevisionReader
{
    private RevisionData _data;

    private protected RevisionReader(RevisionData data) => _data = data;

    /// <summary>The revision of the last change; 1 before the first.</summary>
    public long CurrentRevision => Data.CurrentRevision;

    /// <summary>The oldest revision that can be read; -1 if there was no compaction yet.</summary>
    public long CompactedRevision => Data.CompactedRevision;

    /// <summary>How many requests are reading now.</summary>
    public int OpenReads => Data.Reads.Count;

    public LeaseBook Leases => Data.Leases;

    public AlarmBook Alarms => Data.Alarms;

    internal ChangeFeeds Feeds { get; } = new();

    internal RevisionData Data
    {
        get => Volatile.Read(ref _data);
        private protected set => Volatile.Write(ref _data, value);
    }

    /// <summary>Returns the store's size, in constant time.</summary>
    public StoreSize ReadSize() => Data.Size;

    /// <summary>How many keys a read of a range looks at, at most. Far quicker than the read.</summary>
    public long CountAtMost(KeyRange keys) => keys.IsOneKey ? 1 : Data.Index.CountAtMost(keys);

    /// <summary>Reads keys.</summary>
    public KeyResult Range(RangeRequest request)
    {
        var data = Data;
        using var reading = data.Reads.Enter();
        return RevisionView.Of(data).Range(request);
    }

    /// <summary>Carries out a transaction that only reads.</summary>
    public KeyResult Read(TxnRequest request)
    {
        var data = Data;
        using var reading = data.Reads.Enter();
        var view = RevisionView.Of(data);
        var plan = TxnPlan.Make(request, view.Holds);
        if (plan.FindError(view.FindError) is { } error)
        {
            return new KeyResult.Refused(error);
        }

        var budget = new TxnBudget(data.Index);
        var result = plan.Run(range => budget.Read(view, (RangeRequest)range), () => view.Current);
        return budget.IsExceeded ? result with { IsTooLarge = true } : result;
    }

    /// <summary>Whether the compares and deletes of a transaction, which every member executes, cover few enough keys.</summary>
    public bool IsWithinScanLimit(TxnRequest request) => new TxnBudget(Data.Index).TryChargeWrites(request);

    /// <summary>Reads the changes of some keys.</summary>
    /// <param name="keys">The range whose changes are read.</param>
    /// <param name="from">The first revision.</param>
    /// <param name="revisionsMax">How many revisions with changes to give at most.</param>
    /// <param name="withPrevious">Whether to tell what was there before.</param>
    /// <returns>Null if some of it was compacted.</returns>
    public KeyChanges? ReadChanges(KeyRange keys, long from, int revisionsMax, bool withPrevious)
    {
        var data = Data;
        using var reading = data.Reads.Enter();
        var view = RevisionView.Of(data);
        return from < view.Compacted ? null : new HistoryRead(data, view, keys, from, revisionsMax, withPrevious).Run();
    }

    /// <summary>Sums up all that can be read up to a revision.</summary>
    /// <param name="revision">0: the newest.</param>
    /// <param name="error">Why there is no sum.</param>
    /// <returns>Null if the revision was compacted or is still to come.</returns>
    public KeyHash? Hash(long revision, out KeyError error)
    {
        var data = Data;
        using var reading = data.Reads.Enter();
        var view = RevisionView.Of(data);
        error = revision > view.Current ? KeyError.FutureRevision : KeyError.Compacted;
        if (revision > 0 && (revision > view.Current || revision < view.Compacted))
        {
            return null;
        }

        var at = revision == 0 ? view.Current : revision;
        var hasKeys = view.HasKeys(at);
        var hasher = new KeyHasher();
        foreach (var record in new RecordWalk(data.Log.Blocks, from: 0, at))
        {
            // etcd leaves out what a compaction of now would remove, unless that is everything.
            if (record.Main > view.Compacted || (record.IsNewestAt(view.Compacted) && (!hasKeys || record.IsNewestAt(at))))
            {
                hasher.Add(record);
            }
        }

        return new KeyHash(hasher.Result, view.Compacted, view.Current);
    }
}
