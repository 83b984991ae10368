using System.Buffers.Binary;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Keys;

/// <summary>Sorts the records of a loaded log by key, and links the versions of each.</summary>
/// <remarks>
/// Inserting keys one by one misses the cache at each comparison. This sorts an array of their next seven bytes, and then each run of
/// equal ones by the seven after them.
/// </remarks>
internal static class KeySorter
{
    private const int DigitBytes = 7;

    /// <summary>Sets each record's <see cref="KeyRecord.Previous"/>. Returns each key's newest address, in key order.</summary>
    /// <param name="log">The records. None has moved, so their addresses ascend.</param>
    /// <param name="count">Their number.</param>
    public static ReadOnlySpan<long> Sort(RecordLog log, int count)
    {
        var addresses = ListAddresses(log.Blocks, count);
        var digits = GC.AllocateUninitializedArray<ulong>(count);
        var keys = 0;
        var runs = new Stack<(int End, int Depth)>([(count, 0)]); // Each is sorted by its digits. The innermost is on top.
        SortRun(log, addresses, digits, depth: 0);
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
                runs.Push((end, depth + DigitBytes));
                SortRun(log, addresses.AsSpan(start..end), digits.AsSpan(start..end), depth + DigitBytes);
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

    private static void SortRun(RecordLog log, Span<long> addresses, Span<ulong> digits, int depth)
    {
        for (var i = 0; i < addresses.Length; i++)
        {
            digits[i] = DigitOf(log.At(addresses[i]).Key[depth..]);
        }

        if (!digits.IsEmpty && digits.ContainsAnyExcept(digits[0]))
        {
            digits.Sort(addresses);
        }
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
