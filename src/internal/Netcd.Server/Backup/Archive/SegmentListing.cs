using Netcd.Disk.Objects;

namespace Netcd.Server.Backup.Archive;

/// <summary>The segments of version 2 that one listing has found, from a little before a head to the end of their chain.</summary>
internal sealed class SegmentListing
{
    /// <summary>Lists them, and blocks.</summary>
    public SegmentListing(ArchiveStore archive, ChainName chain, ChainHead head)
    {
        NumberMin = Math.Max(0, head.Segments - ArchiveStore.NumberMargin);
        foreach (var found in archive.Objects.Scan(LogSegmentName.FolderOf(chain), after: LogSegmentName.PrefixOf(chain, NumberMin)))
        {
            if (LogSegmentName.Parse(found.Name) is { } name)
            {
                Segments[name] = found;
            }
        }
    }

    /// <summary>The first number that was listed.</summary>
    public long NumberMin { get; }

    /// <summary>In the order of their names.</summary>
    public OrderedDictionary<LogSegmentName, ListedObject> Segments { get; } = [];
}
