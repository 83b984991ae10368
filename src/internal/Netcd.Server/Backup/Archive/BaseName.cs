namespace Netcd.Server.Backup.Archive;

/// <summary>Names a base: a copy of both stores.</summary>
/// <param name="Chain">The chain whose segments follow it.</param>
/// <param name="Index">The last entry in it.</param>
/// <param name="TakenMs">When it was taken, in Unix time.</param>
public readonly record struct BaseName(ChainName Chain, ulong Index, long TakenMs)
{
    internal string ManifestName => $"{ArchiveStore.BaseFolder}{this}";

    internal string PartFolder => $"{ArchiveStore.PartFolder}{this}/";

    public override string ToString() => $"{Chain}-{Index:x16}-{TakenMs:x16}";

    internal string PartName(int number) => $"{PartFolder}{number:x8}";

    /// <summary>Parses the name of a manifest or a part. Returns null for any other.</summary>
    internal static BaseName? Parse(string name) =>
        ChainName.ReadNumbers(name) is [var cluster, var timeline, var start, var index, var taken, .. var rest]
            && new BaseName(new ChainName(cluster, (uint)timeline, (long)start), index, (long)taken) is var parsed
            && name == (rest is [var number] ? parsed.PartName((int)number) : parsed.ManifestName)
            ? parsed
            : null;
}
