namespace Netcd.Mvcc.Usage;

/// <summary>What some keys take of the store.</summary>
/// <param name="Keys">The keys that exist.</param>
/// <param name="Bytes">Their share of <see cref="MvccSize.Bytes"/>, with their history.</param>
/// <param name="HistoryBytes">The part of that which a compaction can free.</param>
public readonly record struct KeyUsage(long Keys, long Bytes, long HistoryBytes)
{
    public KeyUsage Add(KeyUsage other) => new(Keys + other.Keys, Bytes + other.Bytes, HistoryBytes + other.HistoryBytes);

    public KeyUsage Subtract(KeyUsage other) => new(Keys - other.Keys, Bytes - other.Bytes, HistoryBytes - other.HistoryBytes);
}
