namespace Netcd.Mvcc.Requests;

/// <summary>The range of keys that a request applies to.</summary>
/// <param name="Key">The single key, or the first key of the range.</param>
/// <param name="End">The exclusive end. Empty means only <paramref name="Key"/>; one zero byte means no upper bound.</param>
public readonly record struct KeyRange(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> End)
{
    /// <summary>Whether the range is a single key, which need not exist.</summary>
    public bool IsOneKey => End.IsEmpty;

    /// <summary>Whether the range has no upper bound.</summary>
    public bool IsOpen => End.Span is [0];

    public static KeyRange Of(ReadOnlyMemory<byte> key) => new(key, End: default);

    /// <summary>Whether a key is before the end of the range. The key must not be before <see cref="Key"/>.</summary>
    public bool EndsAfter(ReadOnlySpan<byte> key) =>
        IsOneKey ? key.SequenceEqual(Key.Span) : IsOpen || key.SequenceCompareTo(End.Span) < 0;

    public bool Contains(ReadOnlySpan<byte> key) => key.SequenceCompareTo(Key.Span) >= 0 && EndsAfter(key);
}
