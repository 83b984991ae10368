namespace Netcd.Mvcc.Usage;

/// <summary>The usage of one prefix: a count from the index, plus the writes since. <see cref="PrefixLedger"/> reads it.</summary>
public sealed class PrefixCounter(ReadOnlySpan<byte> prefix)
{
    private long _keys;
    private long _bytes;
    private long _historyBytes;

    internal byte[] Prefix { get; } = prefix.ToArray();

    /// <summary>The sum of all writes since it was first tracked.</summary>
    internal KeyUsage Written => new(Volatile.Read(ref _keys), Volatile.Read(ref _bytes), Volatile.Read(ref _historyBytes));

    /// <summary>Null before the first count.</summary>
    internal Count? LastCount
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Driver thread only.</summary>
    internal void Add(KeyUsage change)
    {
        Volatile.Write(ref _keys, _keys + change.Keys);
        Volatile.Write(ref _bytes, _bytes + change.Bytes);
        Volatile.Write(ref _historyBytes, _historyBytes + change.HistoryBytes);
    }

    /// <param name="Offset">The counted usage, less what was <see cref="Written"/> then.</param>
    /// <param name="Epoch">The ledger's epoch at that time.</param>
    internal sealed record Count(KeyUsage Offset, long Epoch);
}
