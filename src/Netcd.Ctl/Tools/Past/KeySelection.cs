using Google.Protobuf;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Mvcc.Records;

namespace Netcd.Ctl.Tools.Past;

/// <summary>The keys to read from a source, which reads no other value if it can.</summary>
/// <param name="Range">They are in this range.</param>
/// <param name="Filter">Chooses among the keys of the range; null for all.</param>
internal sealed record KeySelection(V3KeyRange Range, Func<ReadOnlySpan<byte>, bool>? Filter)
{
    public static IComparer<ByteString> KeyOrder { get; } =
        Comparer<ByteString>.Create(static (left, right) => left.Span.SequenceCompareTo(right.Span));

    /// <summary>All of the keys in order, if they are known by name.</summary>
    public IReadOnlyList<ByteString>? Names { get; private init; }

    /// <summary>Gets a key that is not selected, and returns a greater one before which none is. Null if the filter cannot tell.</summary>
    public Func<ByteString, ByteString>? Seek { get; init; }

    /// <summary>Gets a key without its value, and returns whether to read that. Null to read all values.</summary>
    public Func<KeyValue, bool>? NeedsValue { get; init; }

    public KeySelection WithoutValues() => this with { NeedsValue = static _ => false };

    public static KeySelection Of(V3KeyRange range) => new(range, Filter: null);

    public static KeySelection Of(IEnumerable<ByteString> keys)
    {
        var names = keys.Distinct().Order(KeyOrder).ToArray();
        var range = names is [] ? V3KeyRange.All : new(names[0], ByteString.CopyFrom([.. names[^1].Span, 0]));
        return new(range, key => names.AsSpan().BinarySearch(new SoughtKey(key)) >= 0) { Names = names };
    }

    public bool Contains(ReadOnlySpan<byte> key)
    {
        var isInRange = Range.End.IsEmpty
            ? key.SequenceEqual(Range.Key.Span)
            : key.SequenceCompareTo(Range.Key.Span) >= 0 && (Range.End.Span is [0] || key.SequenceCompareTo(Range.End.Span) < 0);
        return isInRange && Filter?.Invoke(key) != false;
    }

    /// <summary>Returns where a listing goes on after a key.</summary>
    public ByteString After(ByteString key) => Seek is null || Contains(key.Span) ? ByteString.CopyFrom([.. key.Span, 0]) : Seek(key);

    /// <summary>Returns a stored key without its value; null if the value is needed.</summary>
    public KeyValue? WithoutValue(KeyValueFields stored) => NeedsValue is not null && new KeyValue
    {
        Key = ByteString.CopyFrom(stored.Key),
        CreateRevision = stored.CreateRevision,
        ModRevision = stored.ModRevision,
        Version = stored.Version,
        Lease = stored.Lease,
    } is var pair && !NeedsValue(pair) ? pair : null;

    private readonly ref struct SoughtKey(ReadOnlySpan<byte> key) : IComparable<ByteString>
    {
        private readonly ReadOnlySpan<byte> _key = key;

        public int CompareTo(ByteString? other) => _key.SequenceCompareTo(other!.Span); // No name is null.
    }
}
