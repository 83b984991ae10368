using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;

namespace Netcd.Server.Backup;

/// <summary>A new data directory that gets its <c>member</c> only when that is complete, so that no tool takes a part for all.</summary>
/// <param name="target">The directory, without a member.</param>
internal sealed class StagedDirectory(DataDirectoryOptions target) : IDisposable
{
    private const string Member = "member";

    private readonly string _staging = Path.Combine(target.Path, OfflineDataDirectory.StagingName);
    private readonly bool _isNew = !Directory.Exists(target.Path);
    private readonly bool _isWalNew = !Directory.Exists(target.WalPath);
    private IDisposable? _lock;
    private bool _isPrepared;

    /// <summary>Creates the directory, and returns where to write.</summary>
    public DataDirectoryOptions Prepare()
    {
        try
        {
            DataCopy.Files.CreateDirectory(target.Path);
        }
        catch (DiskFailedException)
        {
            DataDirectory.Open(DataCopy.Files, target, NullLogger.Instance).Dispose(); // It says why, and names the flag.
            throw;
        }

        _lock = DataCopy.Files.TryLockDirectory(target.Path)
            ?? throw new DataDirectoryException(target.Path, "is being written by another restore or backup", "Wait until that has ended.");
        DeleteStaging(); // That of a run that was killed.
        _isPrepared = true;
        var wal = Path.Combine(Path.GetFullPath(target.Path), Member, "wal");
        var isSeparate = target.WalPath is { } path && Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)) != wal;
        return target with { Path = _staging, WalPath = isSeparate ? target.WalPath : null };
    }

    /// <summary>Moves the member into place. Durable on return.</summary>
    public void Publish()
    {
        var member = Path.Combine(target.Path, Member);
        foreach (var empty in new[] { Path.Combine(member, "snap"), Path.Combine(member, "wal"), member }.Where(Directory.Exists))
        {
            Directory.Delete(empty);
        }

        DataCopy.Files.Rename(Path.Combine(_staging, Member), member);
        _isPrepared = false;
        DeleteStaging();
        DataCopy.Files.SyncDirectory(target.Path);
        if (_isNew && Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(target.Path))) is { } parent)
        {
            DataCopy.Files.SyncDirectory(parent);
        }
    }

    /// <summary>Removes what was written, unless it is published.</summary>
    public void Dispose()
    {
        using var held = _lock;
        if (!_isPrepared)
        {
            return;
        }

        try
        {
            DeleteStaging();
            foreach (var segment in Directory.Exists(target.WalPath) ? Directory.GetFiles(target.WalPath, "*.wal") : [])
            {
                File.Delete(segment); // The directory was empty before.
            }

            if (_isWalNew && Directory.Exists(target.WalPath))
            {
                Directory.Delete(target.WalPath);
            }

            if (_isNew)
            {
                Directory.Delete(target.Path);
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The failure that has led here says more.
        }
    }

    private void DeleteStaging()
    {
        if (Directory.Exists(_staging))
        {
            Directory.Delete(_staging, recursive: true);
        }
    }
}
