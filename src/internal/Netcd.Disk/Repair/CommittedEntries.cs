using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;

namespace Netcd.Disk.Repair;

/// <summary>Reads a WAL past any damage. An entry counts once a later record commits it, with only sound ones between.</summary>
internal static class CommittedEntries
{
    /// <param name="fileSystem">Has the segments.</param>
    /// <param name="segments">Their paths, oldest first.</param>
    public static IEnumerable<Entry> Read(IFileSystem fileSystem, IEnumerable<string> segments)
    {
        var pending = new List<Entry>();
        uint? crc = null;
        foreach (var path in segments)
        {
            using var file = new TolerantFile(fileSystem.Open(path, FileOpenMode.Observe));
            var reader = new SegmentReader(file, crc); // One that ends early breaks the chain of checksums at the next.
            while (true)
            {
                if (reader.Next())
                {
                    foreach (var entry in Accept(reader, pending))
                    {
                        yield return entry;
                    }
                }
                else if (reader.TrySkipDamage())
                {
                    pending.Clear();
                }
                else
                {
                    break;
                }
            }

            crc = reader is { Offset: > 0, Problem: null } ? reader.Crc : null;
            if (crc is null)
            {
                pending.Clear();
            }
        }
    }

    /// <summary>Returns the entries that a record commits.</summary>
    private static List<Entry> Accept(SegmentReader reader, List<Entry> pending)
    {
        if (reader.IsHeadRecord)
        {
            return [];
        }

        if (RecordValidator.FindProblem(reader.Type, reader.Data, position: 2) is not null)
        {
            pending.Clear();
        }
        else if (reader.Type == RecordType.Entry)
        {
            SoundTail.Append(pending, EntryCodec.Decode(reader.Data));
        }
        else if (reader.Type == RecordType.State)
        {
            var commit = HardStateCodec.Decode(reader.Data).Commit;
            var committed = pending.TakeWhile(entry => entry.Index <= commit).ToList();
            pending.RemoveRange(0, committed.Count);
            return committed;
        }
        else if (SnapshotMarkerCodec.Decode(reader.Data) is var marker && !pending.Exists(entry => entry.Id == marker))
        {
            pending.RemoveAll(entry => entry.Index <= marker.Index); // A leader's snapshot may have replaced them.
        }

        return [];
    }
}
