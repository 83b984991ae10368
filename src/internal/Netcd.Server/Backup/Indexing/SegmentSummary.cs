using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>What a reader needs to know of a segment in order to pass it without a download.</summary>
/// <param name="Writer">The writer in its name. With the two points, that tells it from any other of the chain.</param>
/// <param name="Previous">The last entry before it.</param>
/// <param name="Last">Its last entry.</param>
/// <param name="LatestMs">The latest time of an entry.</param>
/// <param name="ChangesV2">Whether an entry may change a v2 key or a member.</param>
internal sealed record SegmentSummary(uint Writer, ArchivePoint Previous, ArchivePoint Last, long LatestMs, bool ChangesV2)
{
    public (uint Writer, ulong First, ulong Last) Id => (Writer, Previous.Id.Index + 1, Last.Id.Index);

    public static (uint Writer, ulong First, ulong Last) IdOf(LogSegmentName name) => (name.Writer, name.First, name.Last);

    public static SegmentSummary Read(BinaryReader input) =>
        new(input.ReadUInt32(), ArchivePoint.Read(input), ArchivePoint.Read(input), input.ReadInt64(), input.ReadBoolean());

    public void Write(BinaryWriter output)
    {
        output.Write(Writer);
        Previous.Write(output);
        Last.Write(output);
        output.Write(LatestMs);
        output.Write(ChangesV2);
    }
}
