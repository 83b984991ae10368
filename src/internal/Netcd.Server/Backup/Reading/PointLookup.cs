using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Indexing;

namespace Netcd.Server.Backup.Reading;

/// <summary>Finds points in time by the index, for one reader. It keeps the last base, since a comparison needs that again.</summary>
internal sealed class PointLookup(ArchiveStore archive)
{
    /// <summary>Lookups may download this much, and a share of the base. So an attempt adds little to the time of a replay.</summary>
    private const long RoomBytesMin = 64 * 1024 * 1024;

    private const int BaseShare = 4;

    private IndexedBase? _last;

    /// <summary>Returns null if only a replay can find the point in time, or can say why the backup lacks it.</summary>
    public IndexedState? TryFind(ArchiveSpan span, PointInTime point, Action<long> onRead)
    {
        try
        {
            var (name, manifest) = span.ListStarts(archive, point).First();
            if (_last is null || _last.Name != name || !ReferenceEquals(_last.Span, span))
            {
                var downloads = new IndexDownloads(archive, RoomBytesMin + (manifest.Bytes / BaseShare)) { OnRead = onRead };
                _last = new IndexedBase(archive, span, name, manifest, downloads);
            }

            _last.Downloads.OnRead = onRead;
            return new IndexedState(_last, point);
        }
        catch (ArchiveException)
        {
            _last = null; // The replay needs the memory.
            return null;
        }
    }
}
