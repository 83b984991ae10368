namespace Netcd.Ctl.Tools.Usage;

/// <summary>What the keys with one prefix occupy. Bytes are those of keys and values, without the overhead of the store.</summary>
/// <param name="Prefix">The prefix.</param>
/// <param name="Keys">The keys that exist now.</param>
/// <param name="Bytes">Their size.</param>
/// <param name="OldRevisions">The superseded values and the tombstones, which a compaction would remove.</param>
/// <param name="OldBytes">Their size.</param>
internal sealed record PrefixUsage(string Prefix, long Keys, long Bytes, long OldRevisions, long OldBytes)
{
    public long TotalBytes => Bytes + OldBytes;

    public static PrefixUsage Sum(string prefix, IEnumerable<PrefixUsage> parts) => parts.Aggregate(
        new PrefixUsage(prefix, 0, 0, 0, 0),
        (sum, part) => new(
            prefix, sum.Keys + part.Keys, sum.Bytes + part.Bytes, sum.OldRevisions + part.OldRevisions, sum.OldBytes + part.OldBytes));
}
