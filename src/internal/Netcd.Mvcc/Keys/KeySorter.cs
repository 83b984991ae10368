using System.Buffers.Binary;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Keys;

/// <summary>Sorts the records of a loaded log by key, and links the versions of each.</summary>
/// <remarks>
/// Inserting keys one by one misses the cache at each comparison. This sorts an array of their next seven bytes, and then each run of
/// equal ones by the seven after all that they have in common.
/// </remarks>
internal static class KeySorter
{
    private const int DigitBytes = 7;
    private const int PrefetchedRecords = 128;

    /// <summary>Sets each record's <see cref="KeyRecord.Previous"/>. Returns each key's newest address, in key order.</summary>
    /// <param name="log">The records. None has moved, so their addresses ascend.</param>
    /// <param name="count">Their number.</param>
    public static ReadOnlySpan<long> Sort(RecordLog log, int count)
    {
        var addresses = ListAddresses(log.Blocks, count);
        var digits = GC.AllocateUninitializedArray<ulong>(count);
        var keys = 0;
        var runs = new Stack<(int End, int Depth)>(); // Each is sorted by its digits. The innermost is on top.
        runs.Push((count, SortRun(log, addresses, digits, depth: 0)));
        for (var start = 0; start < count;)
        {
            while (runs.Peek().End == start)
            {
                runs.Pop();
            }

            var (limit, depth) = runs.Peek();
            var end = start + 1;
            while (end < limit && digits[end] == digits[start])
            {
                end++;
            }

            if (end - start > 1 && (byte)digits[start] > DigitBytes)
            {
                runs.Push((end, SortRun(log, addresses.AsSpan(start..end), digits.AsSpan(start..end), depth + DigitBytes)));
            }
            else
            {
                addresses[keys++] = Link(log, addresses.AsSpan(start..end));
                start = end;
            }
        }

        return addresses.AsSpan(0, keys);
    }

    private static long[] ListAddresses(BlockList blocks, int count)
    {
        var addresses = GC.AllocateUninitializedArray<long>(count);
        var next = 0;
        for (var position = 0; position < blocks.Count; position++)
        {
            var block = blocks[position];
            for (var start = 0; start < block.UsedWords; start += block.At(start).Words)
            {
                addresses[next++] = RecordLog.AddressOf(block, start);
            }
        }

        Invariant.Holds(next == count);
        return addresses;
    }

    /// <returns>The depth at which the digits were taken.</returns>
    private static int SortRun(RecordLog log, Span<long> addresses, Span<ulong> digits, int depth)
    {
        var common = addresses.IsEmpty ? [] : log.At(addresses[0]).Key[depth..];
        for (var i = 0; i < addresses.Length && !common.IsEmpty; i++)
        {
            common = common[..common.CommonPrefixLength(KeyAt(log, addresses, i)[depth..])];
        }

        depth += common.Length;
        for (var i = 0; i < addresses.Length; i++)
        {
            digits[i] = DigitOf(KeyAt(log, addresses, i)[depth..]);
        }

        RadixSort.Sort(digits, addresses);
        return depth;
    }

    private static ReadOnlySpan<byte> KeyAt(RecordLog log, ReadOnlySpan<long> addresses, int position)
    {
        if (position % PrefetchedRecords == 0)
        {
            log.Prefetch(addresses.Slice(position, Math.Min(PrefetchedRecords, addresses.Length - position)));
        }

        return log.At(addresses[position]).Key;
    }

    /// <summary>Returns the first seven bytes, and then the length up to eight. So a key sorts before one that adds zeros to it.</summary>
    private static ulong DigitOf(ReadOnlySpan<byte> rest)
    {
        if (rest.Length > DigitBytes)
        {
            return (BinaryPrimitives.ReadUInt64BigEndian(rest) & ~0xffUL) | (DigitBytes + 1);
        }

        var digit = (ulong)rest.Length;
        for (var i = 0; i < rest.Length; i++)
        {
            digit |= (ulong)rest[i] << (8 * (DigitBytes - i));
        }

        return digit;
    }

    /// <returns>The newest version.</returns>
    private static long Link(RecordLog log, Span<long> versions)
    {
        versions.Sort();
        for (var i = 1; i < versions.Length; i++)
        {
            log.At(versions[i]).Previous = versions[i - 1];
        }

        return versions[^1];
    }
}
