namespace Netcd.Store.V2.Expiry;

/// <summary>A key and its expiration time. Ties are ordered by key, so that all members expire keys in the same order.</summary>
internal readonly record struct ExpiringKey(long ExpirationNs, KeyPath Key) : IComparable<ExpiringKey>
{
    public int CompareTo(ExpiringKey other)
    {
        var byTime = ExpirationNs.CompareTo(other.ExpirationNs);
        return byTime != 0 ? byTime : Key.Span.SequenceCompareTo(other.Key.Span);
    }
}
