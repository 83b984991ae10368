using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;

namespace Netcd.Server.Backup.Archive;

/// <summary>All writes between two points of a chain.</summary>
/// <param name="Head">The end of the chain with this segment.</param>
/// <param name="Previous">The last entry before it.</param>
/// <param name="ChangeHash">What the member has computed with <see cref="StateHashes.OfChanges"/>; 0 if it could not.</param>
/// <param name="Entries">The entries.</param>
internal sealed record LogSegment(ChainHead Head, ArchivePoint Previous, ulong ChangeHash, IReadOnlyList<ArchivedEntry> Entries)
{
    public static LogSegment Read(BinaryReader input)
    {
        var (head, previous, hash) = (ChainHead.Read(input), ArchivePoint.Read(input), input.ReadUInt64());
        var entries = new List<ArchivedEntry>();
        while (input.BaseStream.Position < input.BaseStream.Length)
        {
            var (point, type) = (ArchivePoint.Read(input), (EntryType)input.ReadByte());
            var (rules, length) = (input.ReadUInt32(), input.ReadUInt32());
            var data = length <= input.BaseStream.Length - input.BaseStream.Position
                ? input.ReadBytes((int)length)
                : throw new EndOfStreamException();
            entries.Add(new ArchivedEntry(new Entry { Type = type, Id = point.Id, Data = data }, point, (ApplyRules)rules));
        }

        return new LogSegment(head, previous, hash, entries);
    }

    public void Write(BinaryWriter output)
    {
        Head.Write(output);
        Previous.Write(output);
        output.Write(ChangeHash);
        foreach (var (entry, point, rules) in Entries)
        {
            point.Write(output);
            output.Write((byte)entry.Type);
            output.Write((uint)rules);
            output.Write(entry.Data.Length);
            output.Write(entry.Data.Span);
        }
    }
}
