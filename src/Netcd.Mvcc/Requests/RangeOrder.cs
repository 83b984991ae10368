using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Requests;

/// <summary>Filters, sorts and cuts what a range found.</summary>
internal static class RangeOrder
{
    public static bool Passes(RangeRequest request, in KeyFields key) =>
        IsWithin(key.ModRevision, request.ModRevisionMin, request.ModRevisionMax)
        && IsWithin(key.CreateRevision, request.CreateRevisionMin, request.CreateRevisionMax);

    /// <summary>Sorts the keys, which come in their own order, and cuts them off at the limit.</summary>
    /// <returns>Whether the limit cut something off.</returns>
    public static bool Apply(RangeRequest request, List<KeyRecord> keys)
    {
        if (request.Target != SortTarget.Key)
        {
            Sort(keys, request.Target, sign: request.Order == SortOrder.Descending ? -1 : 1);
        }
        else if (request.Order == SortOrder.Descending)
        {
            keys.Reverse();
        }

        if (request.Limit <= 0 || keys.Count <= request.Limit)
        {
            return false;
        }

        keys.RemoveRange((int)request.Limit, keys.Count - (int)request.Limit);
        return true;
    }

    private static bool IsWithin(long revision, long min, long max) =>
        (min == 0 || revision >= min) && (max == 0 || revision <= max);

    /// <summary>Equal keys keep their order. Each is decoded once, which takes far longer than a comparison.</summary>
    private static void Sort(List<KeyRecord> keys, SortTarget target, int sign)
    {
        var unsorted = keys.ToArray();
        var ranks = new Rank[unsorted.Length];
        for (var place = 0; place < ranks.Length; place++)
        {
            ranks[place] = RankOf(unsorted[place], place, target);
        }

        Array.Sort(ranks, (left, right) =>
        {
            var order = target == SortTarget.Value ? ValueOf(left).SequenceCompareTo(ValueOf(right)) : left.Number.CompareTo(right.Number);
            return order == 0 ? left.Place - right.Place : order * sign;
        });
        for (var place = 0; place < ranks.Length; place++)
        {
            keys[place] = unsorted[ranks[place].Place];
        }

        ReadOnlySpan<byte> ValueOf(Rank rank) => unsorted[rank.Place].Stored.Slice(rank.ValueStart, rank.ValueBytes);
    }

    private static Rank RankOf(KeyRecord record, int place, SortTarget target)
    {
        var fields = record.Fields;
        var number = target switch
        {
            SortTarget.Version => fields.Version,
            SortTarget.CreateRevision => fields.CreateRevision,
            SortTarget.ModRevision => fields.ModRevision,
            _ => 0,
        };
        record.Stored.Overlaps(fields.Value, out var valueStart); // 0 for an empty value.
        return new Rank(number, place, valueStart, fields.Value.Length);
    }

    private readonly record struct Rank(long Number, int Place, int ValueStart, int ValueBytes);
}
