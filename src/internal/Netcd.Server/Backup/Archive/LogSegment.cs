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
    public static LogSegment Read(BinaryReader input, bool isVersion1)
    {
        var head = isVersion1 ? ChainHead.Read(input) : ChainHead.Read(input).ReadExtension(input);
        var previous = ArchivePoint.Read(input);
        var hash = input.ReadUInt64();
        var entries = new List<ArchivedEntry>();
        while (input.BaseStream.Position < input.BaseStream.Length)
        {
            var point = ArchivePoint.Read(input);
            var earliestMs = point.TimeMs - (isVersion1 ? 0 : input.ReadInt64());
            var type = (EntryType)input.ReadByte();
            var rules = (ApplyRules)input.ReadUInt32();
            var length = input.ReadUInt32();
            var data = length <= input.BaseStream.Length - input.BaseStream.Position
                ? input.ReadBytes((int)length)
                : throw new EndOfStreamException();
            entries.Add(new ArchivedEntry(new Entry { Type = type, Id = point.Id, Data = data }, point, rules) { EarliestMs = earliestMs });
        }

        return new LogSegment(head, previous, hash, entries);
    }

    /// <summary>Whether it has the writes after an entry. Another writer may have cut the log there.</summary>
    public bool Continues(EntryMark mark) => Previous.Mark == mark || Entries.Any(entry => entry.Point.Mark == mark);

    public void Write(BinaryWriter output)
    {
        Head.Write(output);
        Head.WriteExtension(output);
        Previous.Write(output);
        output.Write(ChangeHash);
        foreach (var archived in Entries)
        {
            archived.Point.Write(output);
            output.Write(archived.Point.TimeMs - archived.EarliestMs);
            output.Write((byte)archived.Entry.Type);
            output.Write((uint)archived.DefaultRules);
            output.Write(archived.Entry.Data.Length);
            output.Write(archived.Entry.Data.Span);
        }
    }
}
