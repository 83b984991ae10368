using System.Collections.Immutable;
using System.Numerics;
using Netcd.Mvcc.Commands;

namespace Netcd.Mvcc.Auth;

/// <summary>Adds a permission to a role, and leaves those that start at one key in the order that etcd does (decision 90).</summary>
/// <remarks>
/// etcd appends the permission and calls Go's <c>sort.Sort</c>, a pattern-defeating quicksort, which is not stable. The order decides
/// which permission a later grant replaces, so each swap here must be Go's. Only the steps for lists of 13 to 49 are needed: Go sorts a
/// shorter list by insertion, and so a longer one in which only the last item is out of place.
/// </remarks>
internal readonly struct GoPermissionSort(V3Permission[] items)
{
    private const int InsertionCountMax = 12;
    private const int ShiftingCountMin = 50;

    /// <summary>Before Go 1.19, a pass of Shell sort with this gap preceded the insertion sort.</summary>
    private const int ShellGap = 6;

    /// <summary>The largest role that netcd and this release of etcd, or any recent one for null, sort stably.</summary>
    public static int StableCountMax(Version? etcd) =>
        etcd is not null && EtcdApplyRules.BuiltWithGo119.AreAfter(etcd) ? ShellGap : InsertionCountMax;

    /// <summary>Whether the result for a role of this size may differ from that of a stable sort.</summary>
    public static bool MayReorder(int count) => count is > InsertionCountMax and < ShiftingCountMin;

    public static ImmutableArray<V3Permission> Add(ImmutableArray<V3Permission> sorted, V3Permission added)
    {
        V3Permission[] all = [.. sorted, added];
        new GoPermissionSort(all).Sort(start: 0, all.Length, badSplitsLeft: BitLength(all.Length));
        return [.. all];
    }

    private static int BitLength(int count) => BitOperations.Log2((uint)count) + 1;

    private void Sort(int start, int end, int badSplitsLeft)
    {
        var isBalanced = true;
        var hasMoved = false;
        while (end - start > InsertionCountMax)
        {
            if (badSplitsLeft == 0)
            {
                SortByHeap(start, end - start);
                return;
            }

            if (!isBalanced)
            {
                Scatter(start, end - start);
                badSplitsLeft--;
            }

            if (isBalanced && !hasMoved && IsSorted(start, end))
            {
                return;
            }

            Swap(start, FindPivot(start, end - start));
            if (start > 0 && Compare(start - 1, start) >= 0)
            {
                start = Partition(start, end, keepsEqualLeft: true).Right; // The pivot is the least, so its equals are in place.
                continue;
            }

            (var right, hasMoved) = Partition(start, end, keepsEqualLeft: false);
            var pivot = right - 1;
            Swap(start, pivot);
            isBalanced = Math.Min(pivot - start, end - pivot) >= (end - start) / 8;
            if (pivot - start < end - pivot)
            {
                Sort(start, pivot, badSplitsLeft);
                start = right;
            }
            else
            {
                Sort(right, end, badSplitsLeft);
                end = pivot;
            }
        }

        SortByInsertion(start, end);
    }

    /// <summary>Returns the median of the items at the three quarters.</summary>
    private int FindPivot(int start, int count)
    {
        int[] quarters = [start + (count / 4), start + (count / 4 * 2), start + (count / 4 * 3)];
        return quarters.Order(Comparer<int>.Create(Compare)).ElementAt(1);
    }

    /// <summary>Hoare's partition around the first item. Returns where the right part begins, and whether any item has moved.</summary>
    private (int Right, bool HasMoved) Partition(int start, int end, bool keepsEqualLeft)
    {
        var bound = keepsEqualLeft ? 1 : 0;
        var hasMoved = false;
        var (low, high) = (start + 1, end - 1);
        while (low <= high)
        {
            if (Compare(low, start) < bound)
            {
                low++;
            }
            else if (Compare(high, start) >= bound)
            {
                high--;
            }
            else
            {
                Swap(low++, high--);
                hasMoved = true;
            }
        }

        return (low, hasMoved);
    }

    /// <summary>Swaps the three middle items with drawn ones. Older versions of Go draw with other shifts.</summary>
    private void Scatter(int start, int count)
    {
        var state = (ulong)count;
        for (var offset = -1; offset <= 1; offset++)
        {
            state ^= state << 13;
            state ^= state >> 7;
            state ^= state << 17;
            Swap(start + (count / 4 * 2) + offset, start + ((int)(state % (1UL << BitLength(count))) % count));
        }
    }

    private void SortByInsertion(int start, int end)
    {
        for (var next = start + 1; next < end; next++)
        {
            for (var at = next; at > start && Compare(at, at - 1) < 0; at--)
            {
                Swap(at, at - 1);
            }
        }
    }

    private void SortByHeap(int start, int count)
    {
        for (var node = (count - 1) / 2; node >= 0; node--)
        {
            Sink(start, node, count);
        }

        while (--count > 0)
        {
            Swap(start, start + count);
            Sink(start, node: 0, count);
        }
    }

    private void Sink(int start, int node, int count)
    {
        var left = (2 * node) + 1;
        var larger = left + 1 < count && Compare(start + left, start + left + 1) < 0 ? left + 1 : left;
        if (larger < count && Compare(start + node, start + larger) < 0)
        {
            Swap(start + node, start + larger);
            Sink(start, larger, count);
        }
    }

    private bool IsSorted(int start, int end) => end - start < 2 || (Compare(start, start + 1) <= 0 && IsSorted(start + 1, end));

    private int Compare(int one, int other) => items[one].Keys.Key.Span.SequenceCompareTo(items[other].Keys.Key.Span);

    private void Swap(int one, int other) => (items[one], items[other]) = (items[other], items[one]);
}
