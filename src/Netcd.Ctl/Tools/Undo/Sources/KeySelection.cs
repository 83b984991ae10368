using Netcd.Client.V3.Keys;

namespace Netcd.Ctl.Tools.Undo.Sources;

/// <summary>The keys to read from a source, which reads no other value if it can.</summary>
/// <param name="Range">They are in this range.</param>
/// <param name="Filter">Chooses among the keys of the range; null for all.</param>
internal sealed record KeySelection(V3KeyRange Range, Func<ReadOnlySpan<byte>, bool>? Filter)
{
    public static KeySelection Of(V3KeyRange range) => new(range, Filter: null);

    public bool Contains(ReadOnlySpan<byte> key)
    {
        var isInRange = Range.End.IsEmpty
            ? key.SequenceEqual(Range.Key.Span)
            : key.SequenceCompareTo(Range.Key.Span) >= 0 && (Range.End.Span is [0] || key.SequenceCompareTo(Range.End.Span) < 0);
        return isInRange && Filter?.Invoke(key) != false;
    }
}
