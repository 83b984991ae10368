namespace Netcd.Server.Backup.Indexing;

/// <summary>The order of keys, and the search in sorted lists.</summary>
internal static class Sorted
{
    public static Comparer<byte[]> Keys { get; } = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));

    /// <summary>Counts the items that meet a condition, by a binary search. They must come first.</summary>
    public static int CountWhile<T>(IReadOnlyList<T> items, Func<T, bool> condition)
    {
        var (low, high) = (0, items.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = condition(items[middle]) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
