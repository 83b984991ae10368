using System.Numerics;

namespace Netcd.Mvcc.Keys;

/// <summary>American flag sort (McIlroy, Bostic and McIlroy, 1993): in place, by the highest eight bits that differ.</summary>
internal static class RadixSort
{
    private const int Bits = 8;
    private const int Buckets = 1 << Bits;

    /// <summary>For so few, comparisons cost less than the buckets.</summary>
    private const int ComparedMax = 48;

    /// <summary>Sorts the keys, and moves each item with its key.</summary>
    public static void Sort(Span<ulong> keys, Span<long> items)
    {
        if (keys.Length <= ComparedMax)
        {
            keys.Sort(items);
            return;
        }

        var differing = 0UL;
        foreach (var key in keys)
        {
            differing |= key ^ keys[0];
        }

        if (differing == 0)
        {
            return;
        }

        Span<int> ends = stackalloc int[Buckets];
        Distribute(keys, items, shift: Math.Max(BitOperations.Log2(differing) + 1 - Bits, 0), ends);
        var start = 0;
        foreach (var end in ends)
        {
            if (end - start > 1)
            {
                Sort(keys[start..end], items[start..end]);
            }

            start = end;
        }
    }

    private static void Distribute(Span<ulong> keys, Span<long> items, int shift, Span<int> ends)
    {
        ends.Clear();
        foreach (var key in keys)
        {
            ends[(byte)(key >> shift)]++;
        }

        Span<int> next = stackalloc int[Buckets];
        for (var bucket = 0; bucket < Buckets; bucket++)
        {
            next[bucket] = bucket == 0 ? 0 : ends[bucket - 1];
            ends[bucket] += next[bucket];
        }

        for (var bucket = 0; bucket < Buckets; bucket++)
        {
            while (next[bucket] < ends[bucket])
            {
                // Each swap puts one key in its bucket. The key that it brings waits for the next pass, so no swap waits for another.
                for (var from = next[bucket]; from < ends[bucket]; from++)
                {
                    var to = next[(byte)(keys[from] >> shift)]++;
                    (keys[from], keys[to]) = (keys[to], keys[from]);
                    (items[from], items[to]) = (items[to], items[from]);
                }
            }
        }
    }
}
