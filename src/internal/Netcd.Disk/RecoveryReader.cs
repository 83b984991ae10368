using Microsoft.Extensions.Logging;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;
using Netcd.Raft.Log;

namespace Netcd.Disk;

/// <summary>Selects the snapshot to start from, and reads the log after it.</summary>
internal sealed class RecoveryReader(
    IFileSystem fileSystem, string snapshots, IReadOnlyList<LockedSegment> segments, ILogger logger)
{
    private const string BrokenSuffix = ".broken";

    /// <summary>Whether corrupt snapshots are renamed, so that the next start skips them.</summary>
    public bool RenamesBroken { get; init; } = true;

    /// <summary>Snapshot files after this index are ignored.</summary>
    public ulong SnapshotIndexMax { get; init; } = ulong.MaxValue;

    /// <param name="listBackends">Called only if the log has a snapshot that no file has, or cannot be read from any file on.</param>
    public RecoveryStart Read(Func<IEnumerable<BackendSnapshot>> listBackends)
    {
        try
        {
            var start = ReadFromFile();
            return start.Contents.LastMarkerIndex > start.Id.Index ? TryReadFromBackend() ?? start : start;
        }
        catch (WalCorruptException)
        {
            if (TryReadFromBackend() is { } start)
            {
                return start;
            }

            throw;
        }

        RecoveryStart? TryReadFromBackend() => listBackends().Select(TryStartFrom).FirstOrDefault(static found => found is not null);
    }

    private RecoveryStart ReadFromFile()
    {
        foreach (var name in fileSystem.List(snapshots).Reverse())
        {
            if (SnapshotName.Parse(name)?.Index <= SnapshotIndexMax && OpenSnapshot(name) is { } snapshot &&
                TryStartFrom(snapshot) is { } contents)
            {
                return new RecoveryStart(snapshot.Metadata, snapshot, CheckCommitIndex(contents, snapshot.Metadata.Id.Index));
            }
        }

        var whole = new WalReader(segments, EntryId.Zero).Read();
        return new RecoveryStart(Snapshot: null, File: null, CheckCommitIndex(whole, snapshotIndex: 0));
    }

    /// <summary>Opens a snapshot. If it is corrupt, returns null and renames it, unless renaming is disabled.</summary>
    private SnapshotFile? OpenSnapshot(string name)
    {
        var path = Path.Combine(snapshots, name);
        try
        {
            return SnapshotFile.Open(fileSystem, path);
        }
        catch (SnapshotCorruptException) when (!RenamesBroken)
        {
            return null;
        }
        catch (SnapshotCorruptException corrupt)
        {
            fileSystem.Rename(path, path + BrokenSuffix);
            fileSystem.SyncDirectory(snapshots);
            DiskLog.BrokenSnapshot(logger, path, $"byte {corrupt.Offset}: {corrupt.Problem}", path + BrokenSuffix);
            return null;
        }
    }

    /// <summary>
    /// Reads the log after a snapshot. Returns null if the log does not confirm it: a crash can leave a file that was never installed.
    /// </summary>
    private WalContents? TryStartFrom(SnapshotFile snapshot)
    {
        var id = snapshot.Metadata.Id;
        var contents = new WalReader(segments, id).Read();
        if (!contents.HasMarker)
        {
            DiskLog.IgnoredSnapshot(logger, snapshot.Path, $"the log has no marker of {id}");
            return null;
        }

        if (contents.State.Commit < id.Index)
        {
            DiskLog.IgnoredSnapshot(logger, snapshot.Path, $"the log is committed up to index {contents.State.Commit} only");
            return null;
        }

        return contents;
    }

    /// <summary>Returns null unless the log has the file's last entry, and no v2 data can be lost.</summary>
    private RecoveryStart? TryStartFrom(BackendSnapshot backend)
    {
        var id = backend.Metadata.Id;
        if (segments[0].Name.Index > id.Index)
        {
            return null;
        }

        var reader = new WalReader(segments, id);
        WalContents contents;
        try
        {
            contents = reader.Read();
        }
        catch (WalCorruptException) when (reader.HasGap)
        {
            return null;
        }

        var isInLog = backend.IsReceived
            ? contents.HasMarker && contents.State.Commit >= id.Index
            : contents.HasMarker || contents.TermAtStart == id.Term;

        // netcd writes the file before its first record. A log of its own without one has lost it.
        var name = SnapshotName.Format(id);
        var file = fileSystem.FileExists(Path.Combine(snapshots, name)) ? OpenSnapshot(name) : null;
        return isInLog && (contents.IsFromEtcd || file is not null)
            ? new RecoveryStart(backend.Metadata, file, CheckCommitIndex(contents, id.Index)) { Membership = backend.Membership }
            : null;
    }

    private WalContents CheckCommitIndex(WalContents contents, ulong snapshotIndex)
    {
        var last = snapshotIndex + (ulong)contents.Entries.Count;
        return contents.State.Commit <= last
            ? contents
            : throw new WalCorruptException(segments[^1].File.Path, contents.TailOffset,
                $"the log ends at index {last}, but index {contents.State.Commit} was committed");
    }
}
