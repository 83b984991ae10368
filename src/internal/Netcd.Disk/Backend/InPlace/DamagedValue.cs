using Netcd.Wire;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>Fills a buffer with another copy of a damaged value. Returns null if there is none.</summary>
public delegate ValueRead? CopyReader(DamagedValue wanted, Span<byte> value, bool mayBlock);

/// <summary>A value that <c>db</c> has lost, as memory knows it.</summary>
/// <param name="Id">Its revision.</param>
/// <param name="Crc">Its checksum.</param>
/// <param name="Leaf">The revisions that share its pages, and so are likely to be damaged too.</param>
public sealed record DamagedValue(RevisionId Id, uint Crc, (RevisionId First, RevisionId Last) Leaf)
{
    public bool Matches(ReadOnlySpan<byte> copy) => Crc32C.Update(0, copy) == Crc;
}
