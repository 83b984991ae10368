using Microsoft.Extensions.Logging;
using Netcd.Disk.Files;

namespace Netcd.Disk;

/// <summary>The subdirectories of a data directory. Validates the existing ones and creates the missing ones.</summary>
internal sealed class DirectoryLayout
{
    public const string ProbeName = ".touch";

    private const string MemberName = "member";
    private const string ProxyName = "proxy";
    private const string CertificatesName = "fixtures"; // The certificates that a member generates for itself (--auto-tls).
    private const string WalName = "wal";
    private const string SnapshotName = "snap";
    private const string UnfinishedMemberName = "member.tmp";
    private const string LostAndFoundName = "lost+found";

    private readonly List<string> _created = [];
    private readonly IFileSystem _fileSystem;
    private readonly DataDirectoryOptions _options;

    public DirectoryLayout(IFileSystem fileSystem, DataDirectoryOptions options)
    {
        _fileSystem = fileSystem;
        _options = options;
        Member = Path.Combine(options.Path, MemberName);
        Wal = options.WalPath ?? Path.Combine(Member, WalName);
        Snapshots = Path.Combine(Member, SnapshotName);
    }

    public string Member { get; }

    public string Wal { get; }

    public string Snapshots { get; }

    /// <summary>Returns the flag that determines the location of <paramref name="path"/>.</summary>
    public string FlagOf(string path) =>
        _options.WalPath is { } wal && IsWithin(path, wal) ? _options.WalPathFlag : _options.PathFlag;

    public void Prepare(ILogger logger)
    {
        Create(_options.Path);
        MigrateOldLayout(logger);
        CheckNames(logger);
        foreach (var directory in (string[])[Member, Wal, Snapshots])
        {
            Create(directory);
        }

        foreach (var directory in (string[])[_options.Path, Member, Wal, Snapshots])
        {
            CheckWritable(directory);
        }
    }

    /// <summary>Makes the directory entries of the directories themselves durable.</summary>
    public void Sync()
    {
        _fileSystem.SyncDirectory(Member);
        _fileSystem.SyncDirectory(_options.Path);
        foreach (var directory in (string[])[_options.Path, Wal])
        {
            if (Path.GetDirectoryName(Path.GetFullPath(directory)) is { } parent)
            {
                SyncIfReadable(parent);
            }
        }
    }

    /// <summary>Deletes the directories that <see cref="Prepare"/> has created, if they are still empty and have no label.</summary>
    public void DeleteUnused()
    {
        foreach (var directory in _created.Where(path => _fileSystem.ReadLabel(path) is "").OrderByDescending(static path => path.Length))
        {
            _fileSystem.DeleteIfEmpty(directory);
        }
    }

    private void Create(string directory)
    {
        RequireDirectory(directory);
        for (var path = directory; path is [_, ..] && !_fileSystem.DirectoryExists(path); path = Path.GetDirectoryName(path))
        {
            _created.Add(path);
        }

        _fileSystem.CreateDirectory(directory);
    }

    /// <summary>Syncs a parent directory, which may belong to another user and be inaccessible.</summary>
    private void SyncIfReadable(string directory)
    {
        try
        {
            _fileSystem.SyncDirectory(directory);
        }
        catch (DiskFailedException failure) when (failure.Error == DiskError.Denied)
        {
        }
    }

    private void RequireDirectory(string path)
    {
        if (_fileSystem.FileExists(path))
        {
            throw new DataDirectoryException(path, "is a file, not a directory",
                $"Move it away or choose another {FlagOf(path)}.");
        }

        for (var part = Path.GetDirectoryName(Path.GetFullPath(path)); part is not null; part = Path.GetDirectoryName(part))
        {
            if (_fileSystem.FileExists(part))
            {
                throw new DataDirectoryException(path, $"cannot be created: a part of the path, {part}, is not a directory",
                    $"Move that file away or choose another {FlagOf(path)}.");
            }
        }
    }

    private void CheckWritable(string directory)
    {
        // In member/, a file of the usual name seals the ID of the history.
        var probe = Path.Combine(directory, directory == Member ? $"{ProbeName}.tmp" : ProbeName);
        _fileSystem.Open(probe, FileOpenMode.CreatePrivate).Dispose();
        _fileSystem.DeleteFile(probe);
    }

    private void CheckNames(ILogger logger)
    {
        var names = _fileSystem.List(_options.Path);
        var isProxy = names.Contains(ProxyName);
        if (isProxy && names.Contains(MemberName))
        {
            throw new DataDirectoryException(_options.Path, "holds both a member and a proxy directory",
                "Move away the one that is not in use.");
        }

        if (isProxy)
        {
            throw new DataDirectoryException(_options.Path, "belongs to a proxy", "Choose another --data-dir for a member.");
        }

        foreach (var name in names.Where(IsUnknownName))
        {
            DiskLog.UnknownName(logger, name, _options.Path);
        }
    }

    /// <summary>Returns whether a name belongs neither to netcd nor to the file system or an administrator's tool.</summary>
    private bool IsUnknownName(string name) =>
        name is not (MemberName or CertificatesName or LostAndFoundName or OfflineDataDirectory.TokenName)
        && !name.StartsWith('.')
        && !WitnessMarkers.IsMarker(name)
        && !name.Contains(OfflineDataDirectory.MovedAsideInfix, StringComparison.Ordinal)
        && !(_options.WalPath is { } wal && IsWithin(wal, Path.Combine(_options.Path, name)));

    /// <summary>Returns whether a path, as it is written, is a directory or lies inside it.</summary>
    private static bool IsWithin(string path, string directory)
    {
        return Normalize(path).StartsWith(Normalize(directory), StringComparison.Ordinal);

        static string Normalize(string path) => path.Replace(Path.DirectorySeparatorChar, '/').TrimEnd('/') + '/';
    }

    /// <summary>Moves etcd 2.0's <c>wal</c> and <c>snap</c> under <c>member</c>. Resumes after a crash.</summary>
    private void MigrateOldLayout(ILogger logger)
    {
        var unfinished = Path.Combine(_options.Path, UnfinishedMemberName);
        var oldWal = Path.Combine(_options.Path, WalName);
        var oldSnapshots = Path.Combine(_options.Path, SnapshotName);
        var isOld = !_fileSystem.DirectoryExists(Member) && _options.WalPath is null &&
            _fileSystem.DirectoryExists(oldWal) && _fileSystem.DirectoryExists(oldSnapshots) &&
            _fileSystem.List(oldWal).Count != 0;
        if (!isOld && !_fileSystem.DirectoryExists(unfinished))
        {
            return;
        }

        _fileSystem.CreateDirectory(unfinished);
        foreach (var (from, name) in ((string, string)[])[(oldSnapshots, SnapshotName), (oldWal, WalName)])
        {
            if (_fileSystem.DirectoryExists(from))
            {
                _fileSystem.Rename(from, Path.Combine(unfinished, name));
            }
        }

        _fileSystem.SyncDirectory(unfinished);
        _fileSystem.Rename(unfinished, Member);
        _fileSystem.SyncDirectory(_options.Path);
        DiskLog.MovedOldLayout(logger, _options.Path);
    }
}
