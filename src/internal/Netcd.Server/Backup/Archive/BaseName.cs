namespace Netcd.Server.Backup.Archive;

/// <summary>Names a base: a copy of both stores.</summary>
/// <param name="Chain">The chain whose segments follow it.</param>
/// <param name="Index">The last entry in it.</param>
/// <param name="TakenMs">When it was taken, in Unix time.</param>
public readonly record struct BaseName(ChainName Chain, ulong Index, long TakenMs)
{
    /// <summary>No Raft log gets this far, so an index tells an agent's timeline from a member's.</summary>
    internal const ulong FirstAgentIndex = 1UL << 62;

    /// <summary>The name of the kept point that it is; null for a base of a chain. No segment follows a kept point.</summary>
    public string? KeptAs { get; init; }

    internal bool IsByAgent => Index >= FirstAgentIndex;

    internal string ManifestName => $"{Root}{ArchiveStore.BaseFolder}{this}";

    internal string PartFolder => $"{Root}{ArchiveStore.PartFolder}{this}/";

    private string Root => KeptAs is null ? "" : ArchiveStore.KeptFolder;

    public override string ToString() => $"{Chain}-{Index:x16}-{TakenMs:x16}{(KeptAs is null ? "" : $"={KeptAs}")}";

    internal string PartName(int number) => $"{PartFolder}{number:x8}";

    /// <summary>Parses the name of a manifest or a part. Returns null for any other.</summary>
    internal static BaseName? Parse(string name)
    {
        var keptAs = name.Split('=') is [_, var tail] ? tail.Split('/')[0] : null;
        return ChainName.ReadNumbers(name.Replace($"={keptAs}", "", StringComparison.Ordinal))
                is [var cluster, var timeline, var start, var index, var taken, .. var rest]
            && new BaseName(new ChainName(cluster, (uint)timeline, (long)start), index, (long)taken) { KeptAs = keptAs } is var parsed
            && name == (rest is [var number] ? parsed.PartName((int)number) : parsed.ManifestName)
            ? parsed
            : null;
    }
}
