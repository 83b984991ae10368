using System.Collections.Immutable;

namespace Netcd.Server.Backup.Archive;

/// <summary>The end of a chain.</summary>
/// <param name="Last">The last archived entry.</param>
/// <param name="Segments">The number of segments since the chain began.</param>
/// <param name="LogBytes">The size of their entries.</param>
internal sealed record ChainHead(ArchivePoint Last, long Segments, long LogBytes)
{
    /// <summary>The writer of the last segment; 0 if there is none, or netcd 0.2.0 wrote it.</summary>
    public uint Writer { get; init; }

    /// <summary>The clocks that have timed the chain, oldest first. netcd 0.2.0 records none.</summary>
    public ImmutableArray<ClockRun> Clocks { get; init; } = [];

    /// <summary>The index that names the next segment.</summary>
    public ulong NextIndex => Last.Id.Index + 1;

    /// <summary>Reads the fields of version 1.</summary>
    public static ChainHead Read(BinaryReader input) => new(ArchivePoint.Read(input), input.ReadInt64(), input.ReadInt64());

    /// <summary>Reads the fields that version 2 adds.</summary>
    public ChainHead ReadExtension(BinaryReader input) => this with
    {
        Writer = input.ReadUInt32(),
        Clocks = [.. Enumerable.Range(0, input.ReadByte()).Select(_ => ClockRun.Read(input))],
    };

    /// <summary>Returns the clocks with one more write. The last time of netcd 0.2.0 counts as a clock of its own.</summary>
    public ImmutableArray<ClockRun> ClocksWith(ArchivedEntry added) => ClockRun.Add(
        Clocks.IsEmpty && Last.Id.Index < added.Entry.Index
            ? [new ClockRun(Clock: 0, Last.Id.Index, Last.Id.Index, Last.TimeMs, Last.TimeMs)]
            : Clocks,
        added);

    public void Write(BinaryWriter output)
    {
        Last.Write(output);
        output.Write(Segments);
        output.Write(LogBytes);
    }

    public void WriteExtension(BinaryWriter output)
    {
        output.Write(Writer);
        output.Write((byte)Clocks.Length);
        foreach (var run in Clocks)
        {
            run.Write(output);
        }
    }
}
