namespace Netcd.Server.Backup.Archive;

/// <summary>The end of a chain.</summary>
/// <param name="Last">The last archived entry.</param>
/// <param name="Segments">The number of segments since the chain began.</param>
/// <param name="LogBytes">The size of their entries.</param>
internal readonly record struct ChainHead(ArchivePoint Last, long Segments, long LogBytes)
{
    /// <summary>The index that names the next segment.</summary>
    public ulong NextIndex => Last.Id.Index + 1;

    public static ChainHead Read(BinaryReader input) => new(ArchivePoint.Read(input), input.ReadInt64(), input.ReadInt64());

    public void Write(BinaryWriter output)
    {
        Last.Write(output);
        output.Write(Segments);
        output.Write(LogBytes);
    }
}
