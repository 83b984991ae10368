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

    /// <summary>A stable sort. Decodes each record only once, since decoding costs far more than comparing.</summary>
    private static void Sort(Span<KeyRecord> keys, SortTarget target, int sign, long neededKeys)
    {
        var unsorted = keys.ToArray();
        var prefixBytes = (int)Math.Max(SortedValueBytesMax / Math.Max(keys.Length, 1), PrefixBytesMin);
        var (prefixes, sharedBytes) = target == SortTarget.Value ? ReadPrefixes(unsorted, prefixBytes) : ([], 0);
        var sortKeys = new SortKey[keys.Length];
        for (var index = 0; index < keys.Length; index++)
        {
            var number = target switch
            {
                SortTarget.Version => keys[index].Header.Version,
                SortTarget.CreateRevision => keys[index].Header.CreateRevision,
                SortTarget.ModRevision => keys[index].Header.ModRevision,
                SortTarget.Value => FirstBytesOf(prefixes[index].AsSpan(sharedBytes)),
                _ => 0,
            };
            sortKeys[index] = new SortKey(sign < 0 ? ~number : number, index);
        }

        Array.Sort(sortKeys);
        if (target == SortTarget.Value)
        {
            SortTies(sortKeys, neededKeys, CompareValues);
        }

        for (var index = 0; index < keys.Length; index++)
        {
            keys[index] = unsorted[sortKeys[index].Index];
        }

        int CompareValues(SortKey left, SortKey right)
        {
            var order = prefixes[left.Index].SequenceCompareTo(prefixes[right.Index]);
            if (order == 0 && prefixes[left.Index].Length == prefixBytes && left.Index != right.Index)
            {
                order = unsorted[left.Index].ReadFields().Value.SequenceCompareTo(unsorted[right.Index].ReadFields().Value);
            }

            return order == 0 ? left.Index - right.Index : order * sign;
        }
    }

    /// <summary>Returns the start of each value, and how many bytes all of them begin with, as JSON values often do.</summary>
    private static (byte[][] Prefixes, int SharedBytes) ReadPrefixes(KeyRecord[] keys, int prefixBytes)
    {
        var (prefixes, sharedBytes) = (new byte[keys.Length][], prefixBytes);
        byte[] buffer = [];
        for (var index = 0; index < keys.Length; index++)
        {
            var value = KeyValueFields.Read(keys[index].ReadStored(ref buffer)).Value;
            prefixes[index] = value[..Math.Min(value.Length, prefixBytes)].ToArray();
            sharedBytes = value[..Math.Min(value.Length, sharedBytes)].CommonPrefixLength(prefixes[0]);
        }

        return (prefixes, sharedBytes);
    }

    /// <summary>Sorts each run of equal numbers, as far as the first keys need it.</summary>
    private static void SortTies(SortKey[] sorted, long neededKeys, Comparison<SortKey> compare)
    {
        try
        {
            for (int start = 0, end = 0; start < Math.Min(sorted.Length, neededKeys); start = end)
            {
                while (end < sorted.Length && sorted[end].Number == sorted[start].Number)
                {
                    end++;
                }

                sorted.AsSpan(start..end).Sort(compare);
            }
        }
        catch (InvalidOperationException failure) when (failure.InnerException is { } unreadable)
        {
            ExceptionDispatchInfo.Throw(unreadable);
        }
    }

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
