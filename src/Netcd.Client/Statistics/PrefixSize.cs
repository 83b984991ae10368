namespace Netcd.Client.Statistics;

/// <summary>What the keys with one prefix take of a netcd member's store.</summary>
public sealed class PrefixSize
{
    internal PrefixSize(int api, string prefix) => (Api, Prefix) = (api, prefix);

    /// <summary>The version of the API that has the keys: 2 or 3. It is 0 for a quota, which both share.</summary>
    public int Api { get; }

    /// <summary>The prefix. Bytes that are no printable text are replaced.</summary>
    public string Prefix { get; }

    /// <summary>The keys that exist.</summary>
    public long Keys { get; internal init; }

    /// <summary>Their size, with their history.</summary>
    public long Bytes { get; internal init; }

    /// <summary>The part of that which a compaction can free.</summary>
    public long HistoryBytes { get; internal init; }

    /// <summary>The quota of <see cref="Bytes"/>; null for none.</summary>
    public long? BytesMax { get; internal init; }

    /// <summary>The quota of <see cref="Keys"/>; null for none.</summary>
    public long? KeysMax { get; internal init; }

    /// <summary>The history that the member would compact by itself if a write needed the space.</summary>
    public long ReclaimableBytes { get; internal init; }
}
