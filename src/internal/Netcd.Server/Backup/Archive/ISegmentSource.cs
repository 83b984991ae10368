using Netcd.Disk.Objects;

namespace Netcd.Server.Backup.Archive;

/// <summary>Supplies the segments of a <see cref="LogCursor"/>. Every call blocks.</summary>
internal interface ISegmentSource
{
    /// <summary>Announces the objects of the next segments, in order.</summary>
    void Expect(IEnumerable<ListedObject> segments);

    /// <summary>Returns the next of them, which is to follow an entry.</summary>
    /// <exception cref="ArchiveException">It cannot be used.</exception>
    LogSegment Read(LogSegmentName name, EntryMark previous);
}
