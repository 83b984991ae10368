using Netcd.Disk.Objects;

namespace Netcd.Server.Backup.Archive;

/// <summary>Finds the segments that lead to a head, from their names alone. Those of other writers may lie beside them.</summary>
/// <remarks>It lists only the folders that it passes. It goes on before a missing segment, so that a replay gets as far as that.</remarks>
internal sealed class SegmentPath(ArchiveStore archive, ChainName chain)
{
    private const long KnownFolder = long.MinValue;

    private readonly Dictionary<long, ILookup<long, LogSegmentName>> _folders = [];
    private readonly Dictionary<LogSegmentName, ListedObject> _listed = [];
    private HashSet<uint>? _voidWriters;
    private ulong[]? _version1;
    private ulong _version1After;

    /// <summary>The lowest number at which to look for the segment before a missing one.</summary>
    public long NumberMin { get; init; }

    /// <summary>A listing that it need not repeat. It must have been made after the heads that it is asked for.</summary>
    public SegmentListing? Known { get; init; }

    /// <summary>Returns the segments with the writes after an index, up to a head. The first is on top.</summary>
    public Stack<LogSegmentName> Find(ulong after, ChainHead end)
    {
        var path = new Stack<LogSegmentName>();
        var number = end.Segments;
        var last = end.Last.Id.Index;
        var writer = end.Writer;
        while (last > after && (FindExact(number, last, writer) ?? FindEarlier(number, last, writer, after)) is { } name)
        {
            if (!name.IsVersion1 && name.Last <= after)
            {
                break;
            }

            path.Push(name);
            number = (name.IsVersion1 ? number : name.Number) - 1;
            last = name.First - 1;
            writer = name.Parent;
        }

        return path;
    }

    /// <summary>Returns the object of a segment that <see cref="Find"/> has returned.</summary>
    public ListedObject ObjectOf(LogSegmentName name) => Known?.Segments.TryGetValue(name, out var known) == true ? known : _listed[name];

    /// <summary>Returns the last index of a segment; null if none has that number.</summary>
    public ulong? FindLastIndex(long number) => WithNumber(number).Min(static name => (ulong?)name.Last);

    /// <summary>netcd 0.2.0 names no parent. It may have gone on from the head of a base that a later release wrote.</summary>
    private LogSegmentName? FindExact(long number, ulong last, uint writer) =>
        WithNumber(number).Where(name => name.Last == last && (writer == 0 || name.Writer == writer))
            .Cast<LogSegmentName?>().FirstOrDefault();

    private LogSegmentName? FindEarlier(long number, ulong last, uint writer, ulong after)
    {
        for (var earlier = number - 1; writer != 0 && earlier > Math.Max(0, NumberMin); earlier--)
        {
            if (WithNumber(earlier).Where(name => name.Last < last).ToList() is [_, ..] found)
            {
                return found.MaxBy(static name => name.Last);
            }
        }

        return FindVersion1(last, after) ?? FindVersion1(last, after: 0);
    }

    private LogSegmentName? FindVersion1(ulong last, ulong after)
    {
        if (_version1 is null || after < _version1After)
        {
            var names = List(LogSegmentName.Version1FolderOf(chain), $"{LogSegmentName.OfVersion1(chain, after)}");
            _version1 = [.. names.Select(static name => name.First).Order()];
            _version1After = after;
        }

        var found = Array.BinarySearch(_version1, last);
        var position = found >= 0 ? found : ~found - 1;
        return position < 0 ? null : LogSegmentName.OfVersion1(chain, _version1[position]);
    }

    private IEnumerable<LogSegmentName> WithNumber(long number)
    {
        var key = number >= Known?.NumberMin ? KnownFolder : number / LogSegmentName.PerFolder;
        if (!_folders.TryGetValue(key, out var folder))
        {
            _voidWriters ??= archive.ListVoidWriters(chain);
            var names = number >= Known?.NumberMin ? Known.Segments.Keys : List(LogSegmentName.FolderOf(chain, number), after: "");
            folder = names.Where(name => !_voidWriters.Contains(name.Writer)).ToLookup(static name => name.Number);
            _folders.Add(key, folder);
        }

        return folder[number];
    }

    private IEnumerable<LogSegmentName> List(string folder, string after)
    {
        foreach (var found in archive.Objects.Scan(folder, after))
        {
            if (LogSegmentName.Parse(found.Name) is { } name)
            {
                _listed[name] = found;
                yield return name;
            }
        }
    }
}
