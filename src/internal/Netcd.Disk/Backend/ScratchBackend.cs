using System.Buffers;
using Netcd.Disk.Backend.Indexing;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend;

/// <summary>The <c>db</c> of a replay. A restore makes it that of a new member, and so writes the values only once.</summary>
/// <remarks>Until then it has no name, so that a killed process leaves no values behind, and nothing syncs it. Not thread-safe.</remarks>
public sealed class ScratchBackend : IDisposable
{
    /// <summary>No client waits for these commits, and each passes over all leases.</summary>
    private const long StepBytes = 32 << 20;

    private readonly PhysicalFile _file;
    private readonly ArrivingLeaves _leaves;
    private readonly FileBufferWriter _data;
    private bool _isFinished;

    /// <param name="fileSystem">The file system.</param>
    /// <param name="place">Where it lies, and what for.</param>
    /// <param name="writeHeader">Leaves a long value out of a record.</param>
    public ScratchBackend(PhysicalFileSystem fileSystem, ScratchPlace place, HeaderWriter writeHeader)
    {
        var folder = Path.GetFullPath(place.Near);
        while (!Directory.Exists(folder) && Path.GetDirectoryName(folder) is { } parent)
        {
            folder = parent;
        }

        _file = fileSystem.CreateUnnamed(Path.Combine(folder, $"netcd-replay-{Guid.NewGuid():n}.db"));
        _leaves = new ArrivingLeaves(_file, writeHeader);
        _data = new FileBufferWriter(place.IsForMember ? _file : new UnsyncedFile(_file), offset: 0)
        {
            WritesBehind = true,
            OnWritten = _leaves.Add,
        };
    }

    /// <summary>Receives the file's first content.</summary>
    public IBufferWriter<byte> Data => _data;

    /// <summary>The file, after <see cref="Open"/>.</summary>
    public BackendStore Store { get => field ?? throw new InvalidOperationException("The file is not complete."); private set; }

    /// <summary>The last compaction. What that has discarded does not get into a member's file.</summary>
    public KeyCompaction? Compaction { get; set; }

    /// <inheritdoc cref="IncomingBackend.Finish"/>
    public ulong Open(IEnumerable<string> buckets, BucketVisitor visit, HeaderVisitor? visitHeader)
    {
        _data.Flush();
        Store = new BackendStore(new UnsyncedFile(_file), buckets, visit, index: null, _leaves.To(visitHeader));
        return Store.Index;
    }

    public void Dispose() => _file.Dispose();

    /// <summary>Gives the file a name, or else copies it there. Durable on return.</summary>
    /// <param name="fileSystem">That of the member.</param>
    /// <param name="path">The member's <c>db</c>.</param>
    /// <param name="state">What the member begins with. It must be the same at each call.</param>
    internal void SaveAs(IFileSystem fileSystem, string path, BackendCommit state)
    {
        var isFirst = !_isFinished;
        if (isFirst)
        {
            Finish(state with { StepBytesMin = StepBytes });
            _isFinished = true;
        }

        if (isFirst && fileSystem is PhysicalFileSystem && _file.TryLink(AtomicFile.TemporaryOf(path)))
        {
            _file.Sync();
            fileSystem.Rename(AtomicFile.TemporaryOf(path), path);
            fileSystem.SyncDirectory(Path.GetDirectoryName(path)!); // A file path always has a directory.
            return;
        }

        AtomicFile.Replace(fileSystem, path, copy =>
        {
            var output = new FileBufferWriter(copy, offset: 0) { WritesBehind = true };
            while (_file.Read(output.Bytes, output.GetSpan()) is > 0 and var count)
            {
                output.Advance(count);
                output.Flush();
            }
        });
    }

    private void Finish(BackendCommit state)
    {
        Store.ForgetIndex();
        Store.Commit(state);
        while (Store.CompactedRevision < Compaction?.Revision)
        {
            Store.Commit(state with { Compaction = Compaction });
        }

        while (Store.NeedsShrinking)
        {
            Store.Commit(state with { MayShrink = true });
        }

        Store.WipeFreePages();
    }

    /// <summary>A file that no crash needs.</summary>
    private sealed class UnsyncedFile(IFile file) : IFile
    {
        public string Path
        {
            get => file.Path;
            set => file.Path = value;
        }

        public long Length => file.Length;

        public int Read(long offset, Span<byte> buffer) => file.Read(offset, buffer);

        public void Write(long offset, ReadOnlySpan<byte> data) => file.Write(offset, data);

        public void SetLength(long length) => file.SetLength(length);

        public void Sync()
        {
        }

        public bool TryLock() => true;

        public void Dispose() => file.Dispose();
    }
}
