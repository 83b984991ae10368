using System.Buffers;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Files;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.Indexing;

/// <summary>A cache of the keys in <c>db</c> and of the places of their values, which a start then skips (decision 77).</summary>
/// <remarks>Thread-safe. No order of writes matters: each entry is right or is ignored.</remarks>
public sealed class SavedIndex
{
    /// <summary>Freeing more at once stalls the WAL's fsync.</summary>
    private const long TruncatedBytesMax = 4 << 20;

    private readonly IFileSystem _fileSystem;
    private readonly string _directory;
    private readonly Lock _gate = new();
    private IndexSlots? _slots;
    private IndexBacklog? _backlog; // That of the slots, from their first step on.
    private long _droppedBytes; // The size of the index that has given way to a full disk.
    private volatile bool _exists;
    private bool _isClosed;

    internal SavedIndex(IFileSystem fileSystem, string directory)
    {
        _fileSystem = fileSystem;
        _directory = directory;
        Path = System.IO.Path.Combine(directory, "index");
    }

    public string Path { get; }

    /// <summary>Whether there is a file. Known once <c>db</c> is read.</summary>
    public bool Exists => _exists;

    /// <summary>The number of revisions that the start has taken from here, without reading or checking them in <c>db</c>.</summary>
    public long LoadedRecords { get; internal set; }

    /// <summary>Returns a step that saves what the last commit has and the file lacks. It returns whether more is left.</summary>
    /// <param name="store">The open <c>db</c>.</param>
    /// <param name="readHeaders">The records in memory, as of that commit or later.</param>
    /// <param name="bytesMax">The step ends with the entry at which it has written so much.</param>
    /// <remarks>Any thread may take the step. It reads no file, and throws <see cref="IOException"/> if it cannot write.</remarks>
    public Func<bool> PrepareStep(BackendStore store, HeaderSource readHeaders, long bytesMax)
    {
        var keys = store.Keys;
        return () =>
        {
            using var scope = _gate.EnterScope();
            try
            {
                return !_isClosed && Save(keys, readHeaders, bytesMax);
            }
            catch (IOException)
            {
                _slots = null; // Nobody knows what the file has. The next step begins another.
                throw;
            }
        };
    }

    /// <summary>Deletes the file, so that the next start reads and checks all of <c>db</c>.</summary>
    public void Delete()
    {
        using var scope = _gate.EnterScope();
        _slots = null;
        _backlog = null;
        if (!_isClosed && _exists && _fileSystem.FileExists(Path))
        {
            using var retired = _fileSystem.Retire(Path);
            _fileSystem.DeleteFile(Path);
            _fileSystem.SyncDirectory(_directory);
            retired?.TryFree();
        }

        _exists = false;
    }

    /// <summary>Opens the file for a start. Returns null if it is missing or unreadable, or if the start takes no headers.</summary>
    internal IndexLookup? TryRead(HeaderVisitor? visit)
    {
        using var scope = _gate.EnterScope();
        IFile? file = null;
        _slots = null;
        _backlog = null;
        LoadedRecords = 0;
        try
        {
            _exists = _fileSystem.FileExists(Path);
            file = _exists && visit is not null ? _fileSystem.Open(Path, FileOpenMode.Read) : null;
            _slots = file is null ? null : IndexSlots.Scan(file);
        }
        catch (IOException)
        {
            // db has the same, and the next step replaces the file.
        }

        if (file is not null && visit is not null && _slots is not null)
        {
            return new IndexLookup(file, _slots, visit);
        }

        file?.Dispose();
        return null;
    }

    /// <summary>Waits for a running step, and lets no later one write. Call it before the directory is unlocked.</summary>
    internal void Close()
    {
        using var scope = _gate.EnterScope();
        _isClosed = true;
    }

    private bool Save(KeyTree keys, HeaderSource readHeaders, long bytesMax)
    {
        // The space that deleting the index has freed is not enough to save a new index.
        var neededBytes = DiskReserve.ForScratch.Bytes + (2 * _droppedBytes);
        if (_fileSystem.FreeBytes(_directory) < neededBytes)
        {
            _droppedBytes = _slots?.EndOffset ?? _droppedBytes;
            Delete();
            throw new IOException($"the disk has less than {neededBytes >> 20} MiB free.");
        }

        _droppedBytes = 0;
        var isNew = _slots is null;
        if (isNew)
        {
            Delete(); // It may be another user's, or have a bad sector.
            _exists = true;
        }

        using var file = _fileSystem.Open(Path, isNew ? FileOpenMode.CreatePrivate : FileOpenMode.Edit);
        var slots = _slots ??= IndexSlots.Create(file);
        var backlog = _backlog ??= new IndexBacklog(slots);
        backlog.Follow(keys);
        var unsaved = AddEntries(file, slots, backlog, keys, readHeaders, bytesMax);

        // An old entry serves the leaves that have not changed, until those have a new one.
        var stale = backlog.Stale.Select(slots.Find).OfType<IndexSlot>()
            .Where(slot => unsaved is not { } next || slot.Last.IsBefore(next)).ToList();
        stale.ForEach(slots.Remove);
        backlog.Stale.ExceptWith(stale.Select(static slot => slot.Branch));
        if (file.Length > Math.Max(slots.EndOffset, slots.OffsetLimit))
        {
            file.SetLength(Math.Max(slots.EndOffset, file.Length - TruncatedBytesMax));
        }

        file.Sync();
        if (isNew)
        {
            _fileSystem.SyncDirectory(_directory);
        }

        return unsaved is not null || file.Length > Math.Max(slots.EndOffset, slots.OffsetLimit)
            || (stale.Count > 0 && slots.EndOffset > slots.OffsetLimit);
    }

    /// <returns>The first revision that is left for the next step; null if none is.</returns>
    private static RevisionId? AddEntries(
        IFile file, IndexSlots slots, IndexBacklog backlog, KeyTree keys, HeaderSource readHeaders, long bytesMax)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var written = 0L;
        var mayMove = slots.EndOffset > slots.OffsetLimit;
        foreach (var group in mayMove ? keys.Groups : [.. backlog.Unsaved.OrderBy(static one => (one.First.Id.Main, one.First.Id.Sub))])
        {
            if (group.Branch is not { } branch || !(slots.Find(branch) is { } saved ? ShouldMove(saved) : backlog.Unsaved.Contains(group)))
            {
                continue;
            }

            if (written >= bytesMax)
            {
                return group.First.Id;
            }

            var entry = IndexEntry.Encode(group, readHeaders, slots.Salt, buffer);
            backlog.Unsaved.Remove(group);
            if (entry.IsEmpty)
            {
                continue; // It cannot be saved.
            }

            var offset = slots.FindRoom(entry.Length);
            file.Write(offset, entry);
            slots.Add(new IndexSlot(offset, entry.Length, branch, group.First.Id, group.Last.Id));
            written += entry.Length;
        }

        return null;

        bool ShouldMove(IndexSlot slot) => slot.Offset + slot.Bytes > slots.OffsetLimit && slots.FindRoom(slot.Bytes) < slot.Offset;
    }
}
