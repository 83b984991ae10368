using System.Buffers.Binary;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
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
            var sign = request.Order == SortOrder.Descending ? -1 : 1;
            Sort(CollectionsMarshal.AsSpan(keys), request.Target, sign, neededKeys: request.Limit > 0 ? request.Limit : keys.Count);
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

    /// <summary>A stable sort by one number for each record, since decoding a record costs far more than comparing.</summary>
    private static void Sort(Span<KeyRecord> keys, SortTarget target, int sign, long neededKeys)
    {
        var sortKeys = new SortKey[keys.Length];
        byte[] buffer = [];
        for (var index = 0; index < keys.Length; index++)
        {
            var number = target switch
            {
                SortTarget.Version => keys[index].Header.Version,
                SortTarget.CreateRevision => keys[index].Header.CreateRevision,
                SortTarget.ModRevision => keys[index].Header.ModRevision,
                SortTarget.Value => FirstBytesOf(ReadValue(keys[index], ref buffer)),
                _ => 0,
            };
            sortKeys[index] = new SortKey(sign < 0 ? ~number : number, index);
        }

        Array.Sort(sortKeys);
        var unsorted = keys.ToArray();
        for (var index = 0; index < keys.Length; index++)
        {
            keys[index] = unsorted[sortKeys[index].Index];
        }

        for (int start = 0, end = 0; target == SortTarget.Value && start < Math.Min(keys.Length, neededKeys); start = end)
        {
            while (end < keys.Length && sortKeys[end].Number == sortKeys[start].Number)
            {
                end++;
            }

            if (end - start > 1)
            {
                SortByWholeValue(keys[start..end], sign, ref buffer);
            }
        }
    }

    /// <summary>A stable sort of values that begin alike.</summary>
    private static void SortByWholeValue(Span<KeyRecord> keys, int sign, ref byte[] buffer)
    {
        var unsorted = keys.ToArray();
        var prefixBytes = (int)Math.Max(SortedValueBytesMax / keys.Length, PrefixBytesMin);
        var prefixes = new (byte[] Bytes, int Index)[keys.Length];
        for (var index = 0; index < keys.Length; index++)
        {
            var value = ReadValue(keys[index], ref buffer);
            prefixes[index] = (value[..Math.Min(value.Length, prefixBytes)].ToArray(), index);
        }

        try
        {
            prefixes.AsSpan().Sort(keys, Compare);
        }
        catch (InvalidOperationException failure) when (failure.InnerException is { } unreadable)
        {
            ExceptionDispatchInfo.Throw(unreadable);
        }

        int Compare((byte[] Bytes, int Index) left, (byte[] Bytes, int Index) right)
        {
            var order = left.Bytes.SequenceCompareTo(right.Bytes);
            if (order == 0 && left.Bytes.Length == prefixBytes && left.Index != right.Index)
            {
                order = unsorted[left.Index].ReadFields().Value.SequenceCompareTo(unsorted[right.Index].ReadFields().Value);
            }

            return order == 0 ? left.Index - right.Index : order * sign;
        }
    }

    private static ReadOnlySpan<byte> ReadValue(KeyRecord record, ref byte[] buffer) =>
        KeyValueFields.Read(record.ReadStored(ref buffer)).Value;

    /// <summary>Returns a number that is ordered as the first eight bytes are.</summary>
    private static long FirstBytesOf(ReadOnlySpan<byte> value)
    {
        Span<byte> first = stackalloc byte[sizeof(long)];
        first.Clear();
        value[..Math.Min(value.Length, first.Length)].CopyTo(first);
        return BinaryPrimitives.ReadInt64BigEndian(first) ^ long.MinValue;
    }

    private readonly record struct SortKey(long Number, int Index) : IComparable<SortKey>
    {
        public int CompareTo(SortKey other) => Number == other.Number ? Index - other.Index : Number < other.Number ? -1 : 1;
    }
}
