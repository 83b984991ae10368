using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk.Reading;

/// <summary>Reads a data directory without a change and without a lock. A member may be writing to it.</summary>
public sealed class DirectoryReader(IFileSystem fileSystem, DataDirectoryOptions options)
{
    private const int AttemptsMax = 5;

    private readonly DirectoryLayout _layout = new(fileSystem, options);

    /// <summary>Where the segments of the log are.</summary>
    public string Wal => _layout.Wal;

    /// <summary>Where the snapshots are, and etcd 3's backend.</summary>
    public string Snapshots => _layout.Snapshots;

    /// <summary>etcd 3's backend.</summary>
    public string Backend => Path.Combine(_layout.Snapshots, BackendFile.Name);

    /// <summary>The snapshot files, oldest first.</summary>
    public IReadOnlyList<string> SnapshotFiles =>
    [
        .. fileSystem.List(_layout.Snapshots).Where(name => SnapshotName.Parse(name) is not null)
            .Select(name => Path.Combine(_layout.Snapshots, name)),
    ];

    private string[] SegmentFiles =>
    [
        .. fileSystem.List(_layout.Wal).Where(name => SegmentName.Parse(name) is not null)
            .Select(name => Path.Combine(_layout.Wal, name)),
    ];

    /// <summary>What a start would begin with: everything that was acknowledged before the call.</summary>
    /// <exception cref="WalCorruptException">Records are damaged or missing that may have been acknowledged.</exception>
    /// <exception cref="DataDirectoryException">There is no log.</exception>
    public StoredMember Read()
    {
        long? tornAt = null;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var stored = ReadOnce();
                if (stored.Torn?.Offset == tornAt || attempt == AttemptsMax)
                {
                    return stored;
                }

                tornAt = stored.Torn?.Offset; // Only a crash leaves it so; a member that runs completes its write.
            }
            catch (IOException) when (attempt < AttemptsMax)
            {
                // A member that runs was writing just there, or has removed a file that it no longer needs.
            }
        }
    }

    /// <summary>As <see cref="Read()"/>, and opens the stored v3 keys. The caller disposes of them.</summary>
    /// <returns>No revisions if an etcd wrote them, or if the file with them is lost.</returns>
    /// <exception cref="DataDirectoryException">There is no log, or the file is damaged.</exception>
    public (StoredMember Member, StoredRevisions? Revisions) ReadWithRevisions()
    {
        ulong? before = null;
        while (true)
        {
            var revisions = fileSystem.FileExists(Backend) ? StoredRevisions.TryOpen(fileSystem, Backend) : null; // First, for the log has what follows.
            try
            {
                var member = Read();
                if (revisions is { Buckets.Count: > 0 } && revisions.Index > member.Content.LastIndex)
                {
                    throw DataDirectoryException.BackendAheadOfLog(Backend, revisions.Index, member.Content.LastIndex);
                }

                var isSame = revisions?.Index == before; // If not, the member has just taken a snapshot.
                if (revisions is null || revisions.Index >= (member.Content.Snapshot?.Id.Index ?? 0)
                    || (isSame && revisions.Buckets.Count == 0)) // An etcd may leave out the index where all keys are of the v2 API.
                {
                    return (member, revisions);
                }

                revisions.Dispose();
                if (isSame)
                {
                    return (member, Revisions: null);
                }

                before = revisions.Index;
            }
            catch
            {
                revisions?.Dispose();
                throw;
            }
        }
    }

    /// <summary>A snapshot file whose checksum was verified.</summary>
    /// <exception cref="SnapshotCorruptException">The file is damaged.</exception>
    public StoredSnapshot ReadSnapshot(string file)
    {
        var snapshot = SnapshotFile.Open(fileSystem, file);
        return new StoredSnapshot(file, snapshot.Metadata, () => snapshot.ReadData(fileSystem));
    }

    /// <summary>Every record of the log, also those that later ones have replaced. What can't be read ends its segment.</summary>
    public IEnumerable<StoredRecord> ReadRecords()
    {
        foreach (var path in SegmentFiles)
        {
            using var file = new ObservedSegment(fileSystem.Open(path, FileUse.Observe));
            var reader = new SegmentReader(file, crc: null);
            while (reader.Next())
            {
                yield return StoredRecord.Of(path, reader);
            }

            var (verdict, problem) = TailExaminer.Examine(file, reader);
            if (verdict != TailVerdict.Clean)
            {
                yield return new StoredRecord(path, reader.Offset) { Problem = problem };
            }
        }
    }

    /// <summary>Reads all of etcd 3's backend, if there is one, a page at a time.</summary>
    /// <returns>The index of the last entry that it has; null if netcd did not write v3 keys to it.</returns>
    /// <exception cref="DataDirectoryException">The backend is cut short or damaged.</exception>
    public ulong? CheckBackend() => ReadBackend<ulong?>((file, reader) =>
    {
        PageSums.Check(file, reader);
        foreach (var bucket in reader.Buckets)
        {
            reader.ReadPairs(bucket, static (_, _) => { });
        }

        return BackendFile.IsCheckpoint(file, reader) && BackendFile.HasV3Data(file, reader)
            ? BackendFile.ReadConsistentIndex(file)
            : null;
    });

    /// <summary>Whether etcd 3's backend has keys of the v3 API.</summary>
    /// <exception cref="DataDirectoryException">The backend is cut short or damaged.</exception>
    public bool HasV3Keys() => ReadBackend((_, reader) => reader.HasKeys(BoltLayout.KeyBucket)) == true;

    /// <summary>The default where there is no backend.</summary>
    private T? ReadBackend<T>(Func<IFile, BoltReader, T> read)
    {
        if (!fileSystem.FileExists(Backend))
        {
            return default;
        }

        using var file = fileSystem.Open(Backend, FileUse.Observe);
        return read(file, new BoltReader(file));
    }

    private StoredMember ReadOnce()
    {
        HeldSegment[] segments =
        [
            .. SegmentFiles.Select(path => new HeldSegment(
                SegmentName.Parse(Path.GetFileName(path))!.Value, // Only such names are listed.
                new ObservedSegment(fileSystem.Open(path, FileUse.Observe)))),
        ];
        try
        {
            if (segments.Length == 0)
            {
                throw new DataDirectoryException(_layout.Wal, "holds no log",
                    "Name the directory that the member has as its --data-dir, and its --wal-dir if it has one.");
            }

            var reader = new RecoveryReader(fileSystem, _layout.Snapshots, segments, NullLogger.Instance) { RenamesBroken = false };
            var (snapshot, contents) = reader.Read();
            var tail = segments[^1].File.Path;
            var repair = contents.TornTail is { } torn ? new StoredRecord(tail, contents.TailOffset) { Problem = torn }
                : contents.LostHeaders is [var (offset, _), ..] ? new StoredRecord(tail, offset) { Problem = "the length field of a whole record is missing" }
                : null;
            var recovery = new Recovery(
                contents.Metadata!, // Set, or the reader would have thrown.
                snapshot?.Metadata,
                snapshot is null ? null : () => snapshot.ReadData(fileSystem),
                contents.State,
                contents.Entries);
            return new StoredMember(recovery, repair);
        }
        finally
        {
            foreach (var segment in segments)
            {
                segment.Dispose();
            }
        }
    }
}
