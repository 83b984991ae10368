using Microsoft.Extensions.Logging;
using Netcd.Disk.Files;
using Netcd.Disk.Repair;

namespace Netcd.Disk.Segments;

/// <summary>The WAL segments that this process has locked, oldest first. Released segments may be purged.</summary>
/// <param name="fileSystem">The file system.</param>
/// <param name="path">The WAL directory.</param>
/// <param name="flag">The flag that sets the directory, for error messages.</param>
internal sealed class SegmentSet(IFileSystem fileSystem, string path, string flag) : IDisposable
{
    public const string BrokenSuffix = ".broken";

    private const string TemporarySuffix = ".tmp";

    private readonly List<LockedSegment> _locked = [];
    private readonly Lock _gate = new(); // Segments are released while the WAL adds one.

    public IReadOnlyList<LockedSegment> Locked => _locked;

    public LockedSegment Newest
    {
        get
        {
            using var scope = _gate.EnterScope();
            return _locked[^1];
        }
    }

    /// <summary>Whether <see cref="Add"/> failed so late that the new segment may or may not be durable.</summary>
    public bool IsUncertain { get; private set; }

    /// <summary>Returns the paths of <see cref="Locked"/>. Thread-safe.</summary>
    public List<string> ListPaths()
    {
        using var scope = _gate.EnterScope();
        return _locked.ConvertAll(static segment => segment.File.Path);
    }

    /// <summary>Opens and locks all segments.</summary>
    public void OpenAll(ILogger logger)
    {
        foreach (var name in fileSystem.List(path))
        {
            if (SegmentName.Parse(name) is { } segment)
            {
                _locked.Add(new LockedSegment(segment, OpenLocked(Path.Combine(path, name))));
            }
            else if (!name.EndsWith(TemporarySuffix, StringComparison.Ordinal) &&
                !name.EndsWith(BrokenSuffix, StringComparison.Ordinal) &&
                !name.Contains(OfflineDataDirectory.MovedAsideInfix, StringComparison.Ordinal) &&
                !name.EndsWith(RepairFiles.AsideSuffix, StringComparison.Ordinal))
            {
                DiskLog.UnknownWalName(logger, name, path);
            }
        }
    }

    /// <summary>Removes temporary segments: those of netcd and etcd 2.3, and the preallocated ones of etcd 3.4.</summary>
    public void RemoveTemporaries(ILogger logger)
    {
        foreach (var name in fileSystem.List(path))
        {
            if (name.EndsWith(TemporarySuffix, StringComparison.Ordinal))
            {
                fileSystem.DeleteFile(Path.Combine(path, name));
                DiskLog.RemovedTemporary(logger, name);
            }
        }
    }

    /// <summary>Creates a segment atomically, with its header records.</summary>
    /// <param name="index">The first index that may be written to it.</param>
    /// <param name="header">Its first records.</param>
    public void Add(ulong index, ReadOnlySpan<byte> header)
    {
        var name = new SegmentName(_locked.Count == 0 ? 0 : Newest.Name.Sequence + 1, index);
        var target = Path.Combine(path, name.ToString());
        var temporary = target + TemporarySuffix;
        IFile? file = null;
        try
        {
            file = fileSystem.Open(temporary, FileOpenMode.CreatePrivate);
            Invariant.Holds(file.TryLock()); // No other process can hold a lock on a new file.
            file.Write(offset: 0, header);
            file.Sync();
            fileSystem.Rename(temporary, target);
            file.Path = target;
        }
        catch (DiskFailedException)
        {
            Discard(file, temporary);
            throw;
        }

        lock (_gate)
        {
            _locked.Add(new LockedSegment(name, file));
        }

        IsUncertain = true;
        fileSystem.SyncDirectory(path);
        IsUncertain = false;
    }

    /// <summary>Closes the only segment, so that the next <see cref="Add"/> replaces it atomically.</summary>
    public void AbandonUnfinished()
    {
        Invariant.Holds(_locked.Count == 1 && Newest.Name == default(SegmentName));
        Dispose();
    }

    /// <summary>Unlocks the segments before the one that may contain this index. Thread-safe.</summary>
    public void Release(ulong index)
    {
        using var scope = _gate.EnterScope();
        while (_locked.Count > 1 && _locked[1].Name.Index < index)
        {
            _locked[0].Dispose();
            _locked.RemoveAt(0);
        }
    }

    public void Dispose()
    {
        using var scope = _gate.EnterScope();
        foreach (var segment in _locked)
        {
            segment.Dispose();
        }

        _locked.Clear();
    }

    private IFile OpenLocked(string file)
    {
        try
        {
            var opened = fileSystem.Open(file, FileOpenMode.Edit);
            if (opened.TryLock())
            {
                return opened;
            }

            opened.Dispose();
        }
        catch (DiskFailedException failure) when (failure.Error == DiskError.Locked)
        {
            // Reported below, like a failure of the second kind of lock.
        }

        throw DataDirectoryException.LockedElsewhere(file, flag);
    }

    private void Discard(IFile? file, string temporary)
    {
        file?.Dispose();
        try
        {
            if (fileSystem.FileExists(temporary))
            {
                fileSystem.DeleteFile(temporary);
            }
        }
        catch (DiskFailedException)
        {
            // The next start removes it. Report the original failure instead.
        }
    }
}
