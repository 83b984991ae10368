using Netcd.Disk.Objects;

namespace Netcd.Server.Backup.Archive;

/// <summary>Corrects the times in the segments of netcd 0.2.0, for one reader that takes them in order.</summary>
/// <remarks>
/// After a rollback, 0.2.0 sees no segment of version 2. It uploads their writes again, with the time at which it replayed its WAL.
/// </remarks>
internal sealed class RollbackTimes(ArchiveStore archive, ChainName chain)
{
    private List<(LogSegmentName Name, ListedObject Listed)>? _newer;

    /// <summary>The last write that was uploaded twice, with the time of version 1 and the true one.</summary>
    private (ulong Term, long LateMs, long TrueMs)? _replayed;

    public LogSegment Correct(LogSegment segment)
    {
        var originals = ReadOriginals(segment);
        return segment with { Entries = [.. segment.Entries.Select(entry => Correct(entry, originals))] };
    }

    private ArchivedEntry Correct(ArchivedEntry entry, Dictionary<EntryMark, (long TimeMs, long EarliestMs)> originals)
    {
        var point = entry.Point;
        if (originals.TryGetValue(point.Mark, out var original))
        {
            _replayed = point.TimeMs > original.TimeMs + ClockRun.ToleranceMs ? (point.Id.Term, point.TimeMs, original.TimeMs) : null;
            return entry with { Point = point with { TimeMs = original.TimeMs }, EarliestMs = original.EarliestMs };
        }

        // The same replay has timed the writes whose segment is damaged, or was not uploaded before a crash.
        return _replayed is var (term, lateMs, trueMs) && point.Id.Term == term && point.TimeMs <= lateMs + ClockRun.ToleranceMs
            ? entry with { EarliestMs = trueMs }
            : entry;
    }

    private Dictionary<EntryMark, (long, long)> ReadOriginals(LogSegment segment)
    {
        _newer ??= ListNewer();
        var overlapping = _newer.FindAll(found =>
            found.Name.Last > segment.Previous.Id.Index && found.Name.First <= segment.Head.Last.Id.Index);
        var times = new Dictionary<EntryMark, (long, long)>();
        using var ahead = new ObjectReadAhead(archive, overlapping.Select(static found => found.Listed));
        foreach (var (name, listed) in overlapping)
        {
            try
            {
                foreach (var entry in ArchiveStore.DecodeSegment(name, ahead.Read(listed.Name)).Entries)
                {
                    times.TryAdd(entry.Point.Mark, (entry.Point.TimeMs, entry.EarliestMs));
                }
            }
            catch (ArchiveException)
            {
                // The writes themselves are intact in the segment of version 1.
            }
        }

        return times;
    }

    /// <summary>A clone's segments may be among them. No write of theirs has the mark of another.</summary>
    private List<(LogSegmentName, ListedObject)> ListNewer() =>
    [
        .. from listed in archive.Objects.Scan(LogSegmentName.FolderOf(chain), after: "")
           let name = LogSegmentName.Parse(listed.Name)
           where name is not null
           select (name.Value, listed),
    ];
}
