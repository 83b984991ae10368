using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc;

/// <summary>What one request sees: the keys up to a revision, whatever is written meanwhile.</summary>
/// <param name="Data">Where they are. Other threads than the driver's hold it with <see cref="OpenReads.Enter"/>.</param>
/// <param name="Current">The newest revision that is seen.</param>
/// <param name="Compacted">The oldest one that can be read.</param>
internal readonly record struct RevisionView(RevisionData Data, long Current, long Compacted)
{
    /// <summary>In this order: else a compaction in between could be newer than the revision.</summary>
    public static RevisionView Of(RevisionData data)
    {
        var compacted = data.CompactedRevision;
        return new RevisionView(data, data.CurrentRevision, compacted);
    }

    /// <summary>The key one revision before a change; null if it did not exist, or that was compacted.</summary>
    public KeyRecord? Before(KeyRecord change)
    {
        var isCreation = !change.IsDeletion && change.Fields.CreateRevision == change.Main;
        return !isCreation && change.Main > Compacted && TryFindAt(change, change.Main - 1, out var previous) ? previous : null;
    }

    public KeyResult Range(RangeRequest request)
    {
        if (FindError(request.Revision) is { } error)
        {
            return new KeyResult.Refused(error);
        }

        var revision = request.Revision <= 0 ? Current : request.Revision;

        // As etcd, which then also sorts only these.
        var isCutFirst = request.Order == SortOrder.None && !request.IsFiltered && request.Limit is > 0 and < long.MaxValue;
        var wanted = request.CountOnly ? 0 : isCutFirst ? request.Limit + 1 : long.MaxValue;
        var found = new List<KeyRecord>(CapacityFor(request, wanted)); // To grow would copy all of it again and again.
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
            var walk = new KeyWalk(Data.Index, request.Keys.Key.Span);
            while (walk.MoveNext() && walk.Current is var newest && request.Keys.EndsAfter(newest.Key))
            {
                if (TryFindAt(newest, revision, out var record))
                {
                    count++;
                    Add(record);
                }
            }
        }

        var hasMore = RangeOrder.Apply(request, found);
        if (found.Capacity > Math.Max(2 * found.Count, 4))
        {
            found.Capacity = found.Count; // A transaction holds many results at once.
        }

        return new KeyResult.Found(Current, found, count, hasMore, request.KeysOnly);

        void Add(KeyRecord record)
        {
            if (found.Count < wanted && (!request.IsFiltered || RangeOrder.Passes(request, record.Fields)))
            {
                found.Add(record);
            }
        }
    }

    private int CapacityFor(RangeRequest request, long wanted) =>
        request.Keys.IsOneKey || request.IsFiltered ? 0 : (int)Math.Min(wanted, Data.Index.CountAtMost(request.Keys));

    /// <summary>Why a range within a transaction can't be read; null if it can.</summary>
    public KeyError? FindError(KeyRequest request) => request switch
    {
        // A negative revision is the newest elsewhere.
        RangeRequest { Revision: < 0 } range when range.Revision < Compacted => KeyError.Compacted,
        RangeRequest range => FindError(range.Revision),
        _ => null,
    };

    /// <summary>Evaluates a compare: every key of its range must satisfy it.</summary>
    public bool Holds(Compare compare)
    {
        var hasKeys = false;
        var walk = new KeyWalk(Data.Index, compare.Keys.Key.Span);
        while (walk.MoveNext() && walk.Current is var newest && compare.Keys.EndsAfter(newest.Key))
        {
            if (TryFindAt(newest, Current, out var record))
            {
                hasKeys = true;
                if (!compare.Holds(record.Fields))
                {
                    return false;
                }
            }
        }

        return hasKeys || (compare.Target != CompareTarget.Value && compare.Holds(default));
    }

    /// <summary>Finds a key as it is at a revision.</summary>
    public bool TryFind(ReadOnlySpan<byte> key, long revision, out KeyRecord record)
    {
        var walk = new KeyWalk(Data.Index, key);
        record = default;
        return walk.MoveNext() && walk.Current.Key.SequenceEqual(key) && TryFindAt(walk.Current, revision, out record);
    }

    /// <summary>Finds the change that counts at a revision, going back from a later one. False if the key does not exist then.</summary>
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

        return !record.IsDeletion;
    }

    /// <summary>Whether any key exists at a revision.</summary>
    public bool HasKeys(long revision)
    {
        var walk = new KeyWalk(Data.Index, from: default);
        while (walk.MoveNext())
        {
            if (TryFindAt(walk.Current, revision, out _))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Why a revision can't be read; null if it can.</summary>
    private KeyError? FindError(long revision) =>
        revision > Current ? KeyError.FutureRevision : revision > 0 && revision < Compacted ? KeyError.Compacted : null;
}
