using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.Disk.Segments;
using Netcd.Wire;

namespace Netcd.Disk;

/// <summary>A data directory that no server has open. Reads which member it belongs to, and moves it aside without losing data.</summary>
public sealed class OfflineDataDirectory(IFileSystem fileSystem, DataDirectoryOptions options)
{
    /// <summary>The file in which a pod keeps the random token of its bootstrap.</summary>
    public const string TokenName = "initial-cluster-token";

    /// <summary>The folder in which a restore or a backup writes a member until that is complete.</summary>
    public const string StagingName = "netcdctl.part";

    /// <summary>The infix, followed by a timestamp, in the names of directories that were moved aside.</summary>
    internal const string MovedAsideInfix = ".before-rejoin-";

    private const string AsidePrefix = $"member{MovedAsideInfix}";

    private readonly DirectoryLayout _layout = new(fileSystem, options);

    /// <summary>Whether a restore may write into a directory that has this name in it. It deletes what a killed one has left.</summary>
    public static bool AllowsRestore(string name) => WitnessMarkers.IsMarker(name) || name == StagingName;

    /// <summary>Reads the member and cluster IDs from the WAL, or from an unfinished repair. Returns null if neither has them.</summary>
    /// <exception cref="DataDirectoryException">The operating system failed the read.</exception>
    public WalMetadata? ReadIdentity()
    {
        try
        {
            return (ListSegments() is [.., var newest] ? ReadMetadata(Path.Combine(_layout.Wal, newest)) : null)
                ?? new RepairFiles(fileSystem, options).ReadNote()?.Identity;
        }
        catch (DiskFailedException failure)
        {
            throw new DataDirectoryException(failure, _layout.FlagOf(failure.File));
        }
    }

    /// <summary>Whether a start would continue a member. A log without a hard state is that of an interrupted first start.</summary>
    public bool HasMember()
    {
        var segments = ListSegments();
        if (segments is not [var only])
        {
            return segments.Count > 0 || new RepairFiles(fileSystem, options).IsUnfinished;
        }

        using var file = fileSystem.Open(Path.Combine(_layout.Wal, only), FileOpenMode.Observe);
        return SegmentName.Parse(only) != default(SegmentName) || DirectoryInspector.HasMember(file);
    }

    /// <summary>Returns the WAL's directory if that has no log although the member has a state, as when it is not mounted.</summary>
    /// <remarks>
    /// Null if the log is lost: its own disk is mounted, or <c>member/wal</c> itself is gone, and so was neither a mount point nor a link.
    /// </remarks>
    public string? FindMissingLog() =>
        (options.WalPath is not null || List(_layout.Member).Contains(Path.GetFileName(_layout.Wal)))
        && ListSegments().Count == 0 && List(_layout.Snapshots).Count > 0
        && (List(Path.Combine(_layout.Member, "wal")).Count > 0 || !new WalDisk(fileSystem, options, _layout).IsMounted)
            ? _layout.Wal
            : null;

    /// <summary>Moves the member's files away so that a new member can start here. Returns the new paths.</summary>
    /// <remarks>A separate WAL directory stays, since it may be a mount point or a link. Its files go to a subdirectory.</remarks>
    /// <exception cref="DataDirectoryException">The directory is in use, or the operating system failed an operation.</exception>
    public IReadOnlyList<string> MoveAside(DateTimeOffset now)
    {
        var name = $"{AsidePrefix}{now.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}";
        var moved = new List<string>();
        try
        {
            using var directoryLock = !fileSystem.DirectoryExists(_layout.Member) ? null
                : fileSystem.TryLockDirectory(_layout.Member)
                    ?? throw DataDirectoryException.LockedElsewhere(_layout.Member, _layout.FlagOf(_layout.Member));
            if (options.WalPath is not null && ListLogFiles() is [_, ..] files)
            {
                moved.Add(Path.Combine(_layout.Wal, name));
                fileSystem.CreateDirectory(moved[^1]);
                fileSystem.SyncDirectory(_layout.Wal);
                foreach (var file in files) // Oldest first: after a crash, the newest still names the member.
                {
                    fileSystem.Rename(Path.Combine(_layout.Wal, file), Path.Combine(moved[^1], file));
                }

                fileSystem.SyncDirectory(moved[^1]);
                fileSystem.SyncDirectory(_layout.Wal);
            }

            if (List(_layout.Member).Count > 0)
            {
                moved.Add(Path.Combine(options.Path, name));
                fileSystem.Rename(_layout.Member, moved[^1]);
                fileSystem.SyncDirectory(options.Path);
            }

            return moved;
        }
        catch (DiskFailedException failure)
        {
            throw new DataDirectoryException(failure, _layout.FlagOf(failure.File));
        }
    }

    /// <summary>Returns the paths of the directories that <see cref="MoveAside"/> has left.</summary>
    /// <remarks>Up to 0.3.0, it renamed a separate WAL directory.</remarks>
    public IReadOnlyList<string> ListMovedAside() =>
    [
        .. from prefix in (string[])[Path.Combine(options.Path, "member"), Path.Combine(_layout.Wal, "member"), _layout.Wal]
           let path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(prefix))
           let parent = Path.GetDirectoryName(path)!
           from name in List(parent)
           where name.StartsWith(Path.GetFileName(path) + MovedAsideInfix, StringComparison.Ordinal)
           select Path.Combine(parent, name),
    ];

    /// <summary>Whether there is no WAL, no <c>db</c> and nothing that was moved aside.</summary>
    public bool IsEmpty() => List(_layout.Wal).Count == 0 && List(_layout.Snapshots).Count == 0 && ListMovedAside().Count == 0;

    private IReadOnlyList<string> List(string directory) => fileSystem.DirectoryExists(directory) ? fileSystem.List(directory) : [];

    private List<string> ListSegments() => [.. List(_layout.Wal).Where(static name => SegmentName.Parse(name) is not null)];

    /// <summary>The segments, also the broken and the quarantined ones.</summary>
    private List<string> ListLogFiles() => [.. List(_layout.Wal).Where(static name => name.Contains(".wal", StringComparison.Ordinal))];

    private WalMetadata? ReadMetadata(string path)
    {
        using var file = fileSystem.Open(path, FileOpenMode.Read);
        var reader = new SegmentReader(file, crc: null);
        while (reader.Next())
        {
            if (reader.Type == RecordType.Metadata)
            {
                try
                {
                    return WalMetadataCodec.Decode(reader.Data);
                }
                catch (WireFormatException)
                {
                    return null;
                }
            }
        }

        return null;
    }
}
