using Netcd.Disk.Objects;

namespace Netcd.Server.Backup.Archive;

/// <summary>Downloads every segment of a replay, ahead of it.</summary>
/// <param name="archive">The archive.</param>
/// <param name="onRead">Gets the size of each segment.</param>
internal sealed class SegmentDownloads(ArchiveStore archive, Action<long> onRead) : ISegmentSource, IDisposable
{
    private ObjectReadAhead? _ahead;

    /// <summary>Gets each segment as it is stored.</summary>
    public Action<LogSegmentName, LogSegment>? OnSegment { get; set; }

    public void Expect(IEnumerable<ListedObject> segments)
    {
        _ahead?.Dispose();
        _ahead = new ObjectReadAhead(archive, segments);
    }

    public LogSegment Read(LogSegmentName name, EntryMark previous)
    {
        var segment = ArchiveStore.DecodeSegment(name, _ahead!.Read($"{name}")); // It was announced.
        onRead(segment.Entries.Sum(static entry => entry.Bytes));
        OnSegment?.Invoke(name, segment);
        return segment;
    }

    public void Dispose() => _ahead?.Dispose();
}
