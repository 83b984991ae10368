using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Auth;

/// <summary>A union of key ranges, merged into sorted disjoint intervals. A lookup costs O(log n). Immutable.</summary>
internal sealed class KeyIntervals
{
    private readonly List<(byte[] Start, byte[]? End)> _intervals = []; // A null end is unbounded.

    public KeyIntervals(IEnumerable<KeyRange> ranges)
    {
        foreach (var range in ranges.OrderBy(static range => range.Key, KeyComparer.Instance))
        {
            byte[]? end = range.IsOpen ? null : range.IsOneKey ? [.. range.Key.Span, 0] : range.End.ToArray();
            if (_intervals is [.., var last] && IsAtMost(range.Key.Span, last.End))
            {
                _intervals[^1] = (last.Start, end is not null && IsAtMost(end, last.End) ? last.End : end);
            }
            else if (IsAtMost(range.Key.Span, end))
            {
                _intervals.Add((range.Key.ToArray(), end));
            }
        }
    }

    /// <summary>Whether the union contains the whole range.</summary>
    public bool Contains(KeyRange keys) =>
        TryFind(keys.Key.Span, out var end) && (keys.IsOneKey || end is null || (!keys.IsOpen && IsAtMost(keys.End.Span, end)));

    /// <summary>Finds the interval that contains a key, and returns its end.</summary>
    public bool TryFind(ReadOnlySpan<byte> key, out byte[]? end)
    {
        var (low, high) = (0, _intervals.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = key.SequenceCompareTo(_intervals[middle].Start) >= 0 ? (middle + 1, high) : (low, middle);
        }

        end = low > 0 ? _intervals[low - 1].End : null;
        return low > 0 && (end is null || key.SequenceCompareTo(end) < 0);
    }

    private static bool IsAtMost(ReadOnlySpan<byte> key, byte[]? end) => end is null || key.SequenceCompareTo(end) <= 0;
}
