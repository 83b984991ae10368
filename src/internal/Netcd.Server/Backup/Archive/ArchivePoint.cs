using System.Globalization;
using Netcd.Raft.Log;

namespace Netcd.Server.Backup.Archive;

/// <summary>A point in time in a timeline: the state after one entry.</summary>
/// <param name="Id">The entry.</param>
/// <param name="RequestId">That of the entry. Unlike its term and index, no other cluster has it.</param>
/// <param name="TimeMs">When the archiving member applied it, in Unix time.</param>
/// <param name="Revision">The v3 revision; 0 if unknown.</param>
/// <param name="V2Index">The v2 index; 0 if unknown, or if the members may differ in it.</param>
public readonly record struct ArchivePoint(EntryId Id, ulong RequestId, long TimeMs, long Revision, ulong V2Index)
{
    public DateTimeOffset Time => DateTimeOffset.FromUnixTimeMilliseconds(TimeMs);

    /// <summary>The time, as <c>--at</c> takes it.</summary>
    public string TimeText => Time.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    internal EntryMark Mark => new(Id, RequestId);

    public override string ToString() => $"{TimeText} (revision {Revision}{(V2Index == 0 ? "" : $", v2 index {V2Index}")})";

    internal static ArchivePoint Read(BinaryReader input) => new(
        new EntryId(input.ReadUInt64(), input.ReadUInt64()), input.ReadUInt64(), input.ReadInt64(), input.ReadInt64(), input.ReadUInt64());

    internal void Write(BinaryWriter output)
    {
        foreach (var number in (ReadOnlySpan<ulong>)[Id.Term, Id.Index, RequestId, (ulong)TimeMs, (ulong)Revision, V2Index])
        {
            output.Write(number);
        }
    }
}
