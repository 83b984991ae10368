using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc;

/// <summary>The snapshot that one request sees: the keys up to a revision, regardless of later writes.</summary>
/// <param name="Data">The store's state. Threads other than the driver protect it with <see cref="ReaderEpochs.Enter"/>.</param>
/// <param name="Current">The newest visible revision.</param>
/// <param name="Compacted">The oldest readable revision.</param>
internal readonly record struct MvccView(MvccState Data, long Current, long Compacted)
{
    /// <summary>Reads the compacted revision first. Otherwise a concurrent compaction could make it newer than the current one.</summary>
    public static MvccView Of(MvccState data)
    {
        var compacted = data.CompactedRevision;
        return new MvccView(data, data.CurrentRevision, compacted);
    }

    /// <summary>
    /// Returns the key as it was one revision before a change, or null if it did not exist or that revision is compacted.
    /// </summary>
    public KeyRecord? Before(KeyRecord change)
    {
        var isCreation = !change.IsTombstone && change.Header.CreateRevision == change.Main;
        return !isCreation && change.Main > Compacted && TryFindAt(change, change.Main - 1, out var previous) ? previous : null;
    }

    public V3Result Range(RangeRequest request)
    {
        if (FindError(request.Revision) is { } error)
        {
            return new V3Result.Rejected(error);
        }

        var revision = request.Revision <= 0 ? Current : request.Revision;
        var wanted = RangeOrder.KeysNeeded(request);
        var found = new List<KeyRecord>(CapacityFor(request, wanted)); // Presized, since growing would copy the list repeatedly.
        var count = 0L;
        if (request.Keys.IsOneKey)
        {
            if (TryFind(request.Keys.Key.Span, revision, out var record))
            {
                count = 1;
                Add(record);
            }
        }
        else
        {
            var walk = new KeyCursor(Data.Index, request.Keys.Key.Span, liveAt: revision);
            while (found.Count < wanted && walk.MoveNext() && walk.Current is var newest && request.Keys.EndsAfter(newest.Key))
            {
                if (TryFindAt(newest, revision, out var record))
                {
                    count++;
                    Add(record);
                }
            }

            count = found.Count < wanted ? count : new RangeCounter(this, request.Keys).Count(revision);
        }

        var hasMore = RangeOrder.Apply(request, found);
        if (found.Capacity > Math.Max(2 * found.Count, 4))
        {
            found.Capacity = found.Count; // A transaction holds many results at once.
        }

        return new V3Result.Found(Current, found, count, hasMore, request.KeysOnly);

        void Add(KeyRecord record)
        {
            if (found.Count < wanted && (!request.IsFiltered || RangeOrder.MatchesFilters(request, record.Header)))
            {
                found.Add(record);
            }
        }
    }

    /// <summary>Estimates the number of keys and changes that <see cref="Range"/> scans.</summary>
    public long CountScannedAtMost(RangeRequest request)
    {
        if (request.Keys.IsOneKey)
        {
            return 1;
        }

        var wanted = RangeOrder.KeysNeeded(request);
        var (all, live, tombstones) = (0L, 0L, 0L);
        foreach (var (node, liveKeys) in Data.Index.Cover(request.Keys, long.MaxValue))
        {
            // A page skips leaves without live keys, and never reaches the tombstones after its end.
            tombstones += live >= wanted ? 0 : liveKeys == 0 ? node.Count / KeyLeaf.Capacity : node.Count - (liveKeys ?? node.Count);
            live += liveKeys ?? 0;
            all += node.Count;
        }

        var counted = new RangeCounter(this, request.Keys).CountScannedAtMost(request.Revision <= 0 ? Current : request.Revision);
        return Math.Min(all, Math.Min(live, wanted) + tombstones + counted);
    }

    private int CapacityFor(RangeRequest request, long wanted) =>
        request.Keys.IsOneKey || request.IsFiltered ? 0
        : (int)(wanted <= KeyLeaf.Capacity ? wanted : Math.Min(wanted, Data.Index.CountAtMost(request.Keys)));

    /// <summary>Returns why a range within a transaction cannot be read, or null if it can.</summary>
    public V3Error? FindError(MvccRequest request) => request switch
    {
        // Outside a transaction, a negative revision means the current one.
        RangeRequest { Revision: < 0 } range when range.Revision < Compacted => V3Error.Compacted,
        RangeRequest range => FindError(range.Revision),
        _ => null,
    };

    /// <summary>Returns why a transaction cannot be applied, or null if it can. As in etcd, puts are checked first.</summary>
    public V3Error? FindError(TxnPlan plan)
    {
        var view = this;
        return plan.FindError(other => other is PutRequest put ? view.FindMissingKey(put) ?? view.FindMissingLease(put) : null)
            ?? plan.FindError(view.FindError);
    }

    public V3Error? FindAlarm(MvccRequest request, ApplyRules rules) =>
        Data.Alarms.Has(AlarmKind.Corrupt) ? V3Error.Corrupt
        : !Data.Alarms.Has(AlarmKind.NoSpace) ? null
        : request is PutRequest || (request is TxnRequest txn && txn.HasPuts(rules.HasFlag(ApplyRules.RejectsNestedPuts))) ? V3Error.NoSpace
        : null;

    public V3Error? FindMissingKey(PutRequest put) =>
        (put.IgnoreValue || put.IgnoreLease) && !TryFind(put.Key.Span, Current, out _) ? V3Error.KeyNotFound : null;

    public V3Error? FindMissingLease(PutRequest put) =>
        put.Lease != 0 && !Data.Leases.TryFind(put.Lease, out _) ? V3Error.LeaseNotFound : null;

    /// <summary>Evaluates a compare: every key of its range must satisfy it.</summary>
    public bool Evaluate(Compare compare)
    {
        var hasKeys = false;
        var walk = new KeyCursor(Data.Index, compare.Keys.Key.Span);
        while (walk.MoveNext() && walk.Current is var newest && compare.Keys.EndsAfter(newest.Key))
        {
            if (TryFindAt(newest, Current, out var record))
            {
                hasKeys = true;
                if (!compare.Evaluate(compare.Target == CompareTarget.Value ? record.ReadFields() : record.Header))
                {
                    return false;
                }
            }

            if (compare.Keys.IsOneKey)
            {
                break; // The next key would cost a cache miss.
            }
        }

        return hasKeys || (compare.Target != CompareTarget.Value && compare.Evaluate(default));
    }

    /// <summary>Finds a key's record at a revision.</summary>
    public bool TryFind(ReadOnlySpan<byte> key, long revision, out KeyRecord record)
    {
        var walk = new KeyCursor(Data.Index, key);
        record = default;
        return walk.MoveNext() && walk.Current.Key.SequenceEqual(key) && TryFindAt(walk.Current, revision, out record);
    }

    /// <summary>Walks back from a later record to the one visible at a revision. Returns false if the key did not exist then.</summary>
    public bool TryFindAt(KeyRecord later, long revision, out KeyRecord record)
    {
        record = later;
        while (record.Main > revision)
        {
            // A compaction moves only records at or below the compacted revision, so a target above the revision is in place.
            if (Data.Log.TryFind(record.Jump, out var older) && older.Main > revision)
            {
                record = older;
            }
            else if (!Data.Log.TryFind(Volatile.Read(ref record.Previous), out record))
            {
                return false;
            }
        }

        return !record.IsTombstone;
    }

    /// <summary>Whether any key exists at a revision.</summary>
    public bool HasKeys(long revision)
    {
        var walk = new KeyCursor(Data.Index, from: default);
        while (walk.MoveNext())
        {
            if (TryFindAt(walk.Current, revision, out _))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns why a revision cannot be read, or null if it can.</summary>
    private V3Error? FindError(long revision) =>
        revision > Current ? V3Error.FutureRevision : revision > 0 && revision < Compacted ? V3Error.Compacted : null;
}
