using Microsoft.Extensions.Logging;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;
using Netcd.Raft.Log;

namespace Netcd.Disk;

/// <summary>
/// Deletes the oldest snapshots, WAL segments and copies of torn segments beyond the retention limits, unless they are in use.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class Purger(IFileSystem fileSystem, DirectoryLayout layout, DataDirectoryOptions options, ILogger logger)
{
    private const string BackendSuffix = ".snap.db";

    private readonly Lock _gate = new();
    private string _keptSnapshot = "";
    private bool _isStopped;
    private ulong _walKeptAfter = ulong.MaxValue;
    private volatile bool _hasSpareWal;

    /// <summary>Whether the last run has left segments beyond the limit for a follower.</summary>
    public bool HasSpareWal => _hasSpareWal;

    /// <summary>The path of the snapshot from which the member would restart now; null if there is none.</summary>
    public string? KeptSnapshot
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _keptSnapshot is "" || _keptSnapshot == SnapshotName.Format(EntryId.Zero)
                ? null
                : Path.Combine(layout.Snapshots, _keptSnapshot);
        }
    }

    /// <summary>Protects the snapshot from which the member would restart now.</summary>
    public void KeepSnapshot(EntryId id)
    {
        lock (_gate)
        {
            _keptSnapshot = SnapshotName.Format(id);
        }
    }

    /// <summary>Protects the segments with the entries after an index, while the disk has free space. It does not wait for a run.</summary>
    public void KeepWalAfter(ulong index) => Volatile.Write(ref _walKeptAfter, index);

    public void Run()
    {
        lock (_gate)
        {
            if (_isStopped)
            {
                return;
            }

            Purge(layout.Snapshots, options.SnapshotsMax, name => SnapshotName.Parse(name) is not null);
            Purge(layout.Snapshots, options.SnapshotsMax, name => name.EndsWith(BackendSuffix, StringComparison.Ordinal));
            PurgeSegments();
            Purge(layout.Wal, options.WalsMax, name => name.EndsWith(SegmentSet.BrokenSuffix, StringComparison.Ordinal));
        }
    }

    /// <summary>Unlike <see cref="Run"/>, this is safe while a snapshot is being saved or installed.</summary>
    public void PurgeSegments()
    {
        lock (_gate)
        {
            _hasSpareWal = false;
            if (!_isStopped)
            {
                Purge(layout.Wal, options.WalsMax, name => SegmentName.Parse(name) is not null);
            }
        }
    }

    /// <summary>
    /// Stops purging. Call it before the segments are unlocked: a lock is the purger's only sign that a segment is still needed.
    /// </summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isStopped = true;
        }
    }

    private void Purge(string directory, int max, Func<string, bool> matches)
    {
        if (max == 0)
        {
            return;
        }

        var current = directory;
        try
        {
            var names = fileSystem.List(directory).Where(matches).ToList();
            foreach (var (name, next) in names.Zip(names.Skip(1)).Take(names.Count - max))
            {
                if (IsKeptBefore(next))
                {
                    _hasSpareWal = true;
                    return;
                }

                current = Path.Combine(directory, name);
                using var retired = fileSystem.Retire(current);
                if (name == _keptSnapshot || !TryDelete(current))
                {
                    return; // The newer files are in use as well.
                }

                DiskLog.Purged(logger, current);
                if (retired is not null)
                {
                    fileSystem.SyncDirectory(directory);
                    retired.TryFree();
                }
            }
        }
        catch (DiskFailedException failure)
        {
            DiskLog.PurgeFailed(logger, current, failure.Message);
        }
    }

    /// <summary>Whether the file before this one is a segment that a follower may need.</summary>
    private bool IsKeptBefore(string next) =>
        SegmentName.Parse(next) is { Index: > 0 } segment && segment.Index - 1 > Volatile.Read(ref _walKeptAfter)
        && DiskReserve.ForPeers.IsFreeIn(fileSystem, layout.Wal);

    private bool TryDelete(string path)
    {
        try
        {
            using var file = fileSystem.Open(path, FileOpenMode.Edit);
            if (!file.TryLock())
            {
                return false;
            }

            fileSystem.DeleteFile(path);
            return true;
        }
        catch (DiskFailedException failure) when (failure.Error == DiskError.Locked)
        {
            return false;
        }
    }
}
