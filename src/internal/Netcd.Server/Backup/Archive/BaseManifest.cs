namespace Netcd.Server.Backup.Archive;

/// <summary>Describes a base. It is stored after the parts, so a base that has one is complete.</summary>
/// <param name="Point">The last write in the base.</param>
/// <param name="Head">The end of the chain when the base was taken. A replay starts with the segment after it.</param>
/// <param name="V2Parts">The number of parts with the v2 store, which come first.</param>
/// <param name="Parts">The number of all parts. The others are a <c>db</c>.</param>
/// <param name="Bytes">The size of their content.</param>
/// <param name="LeaseTtlSecondsMin">The least TTL that the cluster grants; 0 if it skips all v3 entries.</param>
/// <param name="StateHash">What the member has computed with <see cref="StateHashes.OfState"/>.</param>
/// <param name="HistoryStartMs">When the first chain of the timeline began, which the retention may have deleted. 0 if absent.</param>
internal sealed record BaseManifest(
    ArchivePoint Point, ChainHead Head, int V2Parts, int Parts, long Bytes, long LeaseTtlSecondsMin, ulong StateHash, long HistoryStartMs)
{
    /// <summary>The size of a part's content, unless one value is larger.</summary>
    public const int PartBytes = 4 * 1024 * 1024;

    /// <summary>Its writer; 0 in a manifest of netcd 0.2.0, which ends before this field.</summary>
    public uint Writer { get; init; }

    public static BaseManifest Read(BinaryReader input)
    {
        var manifest = new BaseManifest(
            ArchivePoint.Read(input), ChainHead.Read(input), input.ReadInt32(), input.ReadInt32(), input.ReadInt64(), input.ReadInt64(),
            input.ReadUInt64(), HasMore() ? input.ReadInt64() : 0);
        return HasMore() ? manifest with { Writer = input.ReadUInt32(), Head = manifest.Head.ReadExtension(input) } : manifest;

        bool HasMore() => input.BaseStream.Position < input.BaseStream.Length;
    }

    public void Write(BinaryWriter output)
    {
        Point.Write(output);
        Head.Write(output);
        output.Write(V2Parts);
        output.Write(Parts);
        output.Write(Bytes);
        output.Write(LeaseTtlSecondsMin);
        output.Write(StateHash);
        output.Write(HistoryStartMs);
        output.Write(Writer);
        Head.WriteExtension(output);
    }
}
