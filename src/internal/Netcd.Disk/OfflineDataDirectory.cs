using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Wire;

namespace Netcd.Disk;

/// <summary>A data directory that no server has open. Reads which member it belongs to, and moves it aside without losing data.</summary>
public sealed class OfflineDataDirectory(IFileSystem fileSystem, DataDirectoryOptions options)
{
    /// <summary>The file in which a pod keeps the random token of its bootstrap.</summary>
    public const string TokenName = "initial-cluster-token";

    /// <summary>The infix, followed by a timestamp, in the names of directories that were moved aside.</summary>
    internal const string MovedAsideInfix = ".before-rejoin-";

    private readonly DirectoryLayout _layout = new(fileSystem, options);

    /// <summary>Reads the member and cluster IDs from the WAL. Returns null if there is no WAL, or its metadata is unreadable.</summary>
    /// <exception cref="DataDirectoryException">The operating system failed the read.</exception>
    public WalMetadata? ReadIdentity()
    {
        if (!fileSystem.DirectoryExists(_layout.Wal))
        {
            return null;
        }

        try
        {
            var newest = fileSystem.List(_layout.Wal).LastOrDefault(name => SegmentName.Parse(name) is not null);
            return newest is null ? null : ReadMetadata(Path.Combine(_layout.Wal, newest));
        }
        catch (DiskFailedException failure)
        {
            throw new DataDirectoryException(failure, _layout.FlagOf(failure.File));
        }
    }

    /// <summary>Renames the member's directories so that a new member can start here. Returns the new paths.</summary>
    /// <exception cref="DataDirectoryException">The directory is in use, or the operating system failed an operation.</exception>
    public IReadOnlyList<string> MoveAside(DateTimeOffset now)
    {
        var moved = new List<string>();
        try
        {
            if (!fileSystem.DirectoryExists(_layout.Member))
            {
                return moved;
            }

            using var directoryLock = fileSystem.TryLockDirectory(_layout.Member)
                ?? throw DataDirectoryException.LockedElsewhere(_layout.Member, _layout.FlagOf(_layout.Member));
            string[] directories = options.WalPath is null ? [_layout.Member] : [_layout.Wal, _layout.Member];
            foreach (var directory in directories.Where(IsNonEmpty))
            {
                var name = directory.TrimEnd('/', Path.DirectorySeparatorChar);
                var aside = $"{name}{MovedAsideInfix}{now.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}";
                fileSystem.Rename(directory, aside);
                fileSystem.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(aside))!);
                moved.Add(aside);
            }

            return moved;
        }
        catch (DiskFailedException failure)
        {
            throw new DataDirectoryException(failure, _layout.FlagOf(failure.File));
        }
    }

    /// <summary>Returns the paths of the directories that <see cref="MoveAside"/> has left.</summary>
    public IReadOnlyList<string> ListMovedAside() =>
    [
        .. from directory in (string[])(options.WalPath is null ? [_layout.Member] : [_layout.Wal, _layout.Member])
           let path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory))
           let parent = Path.GetDirectoryName(path)!
           where fileSystem.DirectoryExists(parent)
           from name in fileSystem.List(parent)
           where name.StartsWith(Path.GetFileName(path) + MovedAsideInfix, StringComparison.Ordinal)
           select Path.Combine(parent, name),
    ];

    /// <summary>Whether there is no WAL, no <c>db</c> and nothing that was moved aside.</summary>
    public bool IsEmpty() => !IsNonEmpty(_layout.Wal) && !IsNonEmpty(_layout.Snapshots) && ListMovedAside().Count == 0;

    private bool IsNonEmpty(string directory) =>
        fileSystem.DirectoryExists(directory) && fileSystem.List(directory).Count > 0;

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
