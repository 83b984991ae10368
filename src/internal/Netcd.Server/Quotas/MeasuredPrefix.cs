using System.Globalization;
using System.Text.Json.Serialization;

namespace Netcd.Server.Quotas;

/// <summary>What the keys with one prefix take: a row of <c>/netcd/usage</c>.</summary>
/// <param name="Prefix">The prefix, as text.</param>
/// <param name="Keys">The keys that exist.</param>
/// <param name="Bytes">Their size, with their history.</param>
/// <param name="HistoryBytes">The part of that which a compaction can free.</param>
public sealed record MeasuredPrefix(string Prefix, long Keys, long Bytes, long HistoryBytes)
{
    /// <summary>The history that the member would compact by itself if a write needed the space.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ReclaimableBytes { get; init; }

    /// <summary>Its quota of keys, if it has one.</summary>
    [JsonPropertyName("limitKeys")]
    public long? KeysMax { get; init; }

    /// <summary>Its quota of bytes, if it has one.</summary>
    [JsonPropertyName("limitBytes")]
    public long? BytesMax { get; init; }

    internal string Describe() => string.Create(
        CultureInfo.InvariantCulture, $"{Prefix} ({Bytes} bytes, {100 * HistoryBytes / Math.Max(Bytes, 1)} % history, {Keys} keys)");
}
