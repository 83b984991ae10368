using System.Runtime.ExceptionServices;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Requests;

/// <summary>Filters, sorts and limits the result of a range request.</summary>
internal static class RangeOrder
{
    /// <summary>A sort by value holds about this much: the start of each value. It reads two again if their starts are equal.</summary>
    private const long SortedValueBytesMax = 32 << 20;
    private const int PrefixBytesMin = 64;

    /// <summary>Returns how many keys, in key order, decide the response. One more than the limit shows that there are more.</summary>
    public static long KeysNeeded(RangeRequest request)
    {
        var isLimitedFirst = request is { Target: SortTarget.Key, Order: not SortOrder.Descending };
        return request.CountOnly ? 0
            : isLimitedFirst && !request.IsFiltered && request.Limit is > 0 and < long.MaxValue ? request.Limit + 1
            : long.MaxValue;
    }

    public static bool MatchesFilters(RangeRequest request, in KeyValueFields key) =>
        IsWithin(key.ModRevision, request.ModRevisionMin, request.ModRevisionMax)
        && IsWithin(key.CreateRevision, request.CreateRevisionMin, request.CreateRevisionMax);

    /// <summary>Sorts the keys, which arrive in key order, and truncates them to the limit.</summary>
    /// <returns>Whether the limit truncated the list.</returns>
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

    /// <summary>A stable sort. Decodes each record only once, since decoding costs far more than comparing.</summary>
    private static void Sort(List<KeyRecord> keys, SortTarget target, int sign)
    {
        var unsorted = keys.ToArray();
        var sortKeys = new RecordSortKey[unsorted.Length];
        var prefixBytes = (int)Math.Max(SortedValueBytesMax / Math.Max(keys.Count, 1), PrefixBytesMin);
        for (var index = 0; index < sortKeys.Length; index++)
        {
            var record = unsorted[index];
            var value = target == SortTarget.Value ? record.ReadFields().Value : default;
            var prefix = value[..Math.Min(value.Length, prefixBytes)].ToArray();
            sortKeys[index] = new RecordSortKey(NumberOf(record.Header, target), index, prefix);
        }

        try
        {
            Array.Sort(sortKeys, Compare);
        }
        catch (InvalidOperationException failure) when (failure.InnerException is { } unreadable)
        {
            ExceptionDispatchInfo.Throw(unreadable);
        }

        for (var index = 0; index < sortKeys.Length; index++)
        {
            keys[index] = unsorted[sortKeys[index].Index];
        }

        int Compare(RecordSortKey left, RecordSortKey right)
        {
            var order = target == SortTarget.Value ? left.Prefix.SequenceCompareTo(right.Prefix) : left.Number.CompareTo(right.Number);
            if (order == 0 && left.Prefix.Length == prefixBytes && left.Index != right.Index)
            {
                order = unsorted[left.Index].ReadFields().Value.SequenceCompareTo(unsorted[right.Index].ReadFields().Value);
            }

            return order == 0 ? left.Index - right.Index : order * sign;
        }
    }

    private static long NumberOf(in KeyValueFields fields, SortTarget target) => target switch
    {
        SortTarget.Version => fields.Version,
        SortTarget.CreateRevision => fields.CreateRevision,
        SortTarget.ModRevision => fields.ModRevision,
        _ => 0,
    };

    private readonly record struct RecordSortKey(long Number, int Index, byte[] Prefix);
}
