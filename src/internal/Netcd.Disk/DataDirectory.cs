using System.Buffers;
using Microsoft.Extensions.Logging;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Indexing;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Checking;
using Netcd.Disk.Files;
using Netcd.Disk.Objects;
using Netcd.Disk.Repair;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Wire.Buckets;

namespace Netcd.Disk;

/// <summary>A member's data directory: its WAL, its snapshots and the <c>db</c> file that etcd 3.4 requires.</summary>
/// <remarks>
/// Single-threaded, except where a method says otherwise. After opening, call <see cref="Create"/> for a new member or
/// <see cref="Recover"/> for an existing one, and then use <see cref="Wal"/>.
/// </remarks>
public sealed class DataDirectory : IDisposable
{
    private readonly IFileSystem _fileSystem;
    private readonly DataDirectoryOptions _options;
    private readonly DirectoryLayout _layout;
    private readonly SegmentSet _segments;
    private readonly BackendFile _backend;
    private readonly ILogger _logger;
    private readonly IDisposable _directoryLock;
    private readonly Purger _purger;
    private readonly WalEntryReader _entries;
    private readonly BackendRecovery _recovery;
    private readonly Lock _installGate = new(); // Held while the file at the backend's path may not be that of the store.
    private Wal? _wal;
    private BackendStore? _store;
    private BackendStore? _replacedStore;
    private int _incomingCount;

    private DataDirectory(
        IFileSystem fileSystem,
        DataDirectoryOptions options,
        DirectoryLayout layout,
        IDisposable directoryLock,
        ILogger logger)
    {
        _fileSystem = fileSystem;
        _options = options;
        _layout = layout;
        _directoryLock = directoryLock;
        _logger = logger;
        _segments = new SegmentSet(fileSystem, layout.Wal, layout.FlagOf(layout.Wal));
        _backend = new BackendFile(fileSystem, layout.Snapshots, logger);
        _purger = new Purger(fileSystem, layout, options, logger);
        _entries = new WalEntryReader(fileSystem, layout.Wal);
        Markers = new MemberMarkers(fileSystem, layout.Member);
        _recovery = new BackendRecovery(_backend, Markers, logger);
        SavedIndex = new SavedIndex(fileSystem, layout.Member);
        Witnesses = new WitnessMarkers(fileSystem, options.Path);
        Runs = new SavedRuns(fileSystem, layout.Member);
        Repairs = new RepairFiles(fileSystem, options);
        Pieces = new IntactPieces(fileSystem, options);
        EtcdReleases = new EtcdReleaseMarkers(fileSystem, layout.Member);
        Startup = new DirectoryStartup(this, fileSystem, options, layout, _segments, _backend, _recovery, _purger, logger);
    }

    /// <summary>The steps of a start. All else here is for the running member.</summary>
    public DirectoryStartup Startup { get; }

    /// <summary>The directory's dialect. Final after <see cref="Create"/> or <see cref="Recover"/>.</summary>
    public Dialect Dialect => Startup.Dialect;

    /// <summary>
    /// Whether the backend holds this member's v3 data. False in the 2.3 dialect and when etcd's v3 data is left untouched; no buckets
    /// are read or saved then. Final once <see cref="Dialect"/> is.
    /// </summary>
    public bool KeepsV3Data => Startup.KeepsV3Data;

    public MemberMarkers Markers { get; }

    public SavedIndex SavedIndex { get; }

    public SavedRuns Runs { get; }

    public WitnessMarkers Witnesses { get; }

    public RepairFiles Repairs { get; }

    public IntactPieces Pieces { get; }

    /// <summary>Called on the thread of a read or a commit that meets damage in <see cref="Backend"/> or the WAL.</summary>
    public Action<Damage>? OnDamage { get; set; }

    /// <summary>Serves a read that meets a damaged value in <see cref="Backend"/>.</summary>
    public CopyReader? CopyReader { get; set; }

    /// <summary>The etcd releases with which this member has shared its log.</summary>
    public EtcdReleaseMarkers EtcdReleases { get; }

    /// <summary>The histories of a continuous backup that are this cluster's.</summary>
    public BackupTimelineMarkers BackupTimelines => new(_fileSystem, _layout.Member);

    /// <summary>When the comparisons with other members changed their result.</summary>
    public ComparisonMarkers Comparisons => new(_fileSystem, _layout.Member);

    /// <summary>The path of the file with the v3 keys, for messages.</summary>
    public string BackendPath => _backend.FilePath;

    /// <summary>
    /// The open file with the v3 data, if <see cref="KeepsV3Data"/>. Final once <see cref="Wal"/> is available.
    /// <see cref="InstallSnapshot"/> replaces it, and leaves the old one open for its readers (<see cref="TakeReplacedBackend"/>).
    /// </summary>
    public BackendStore Backend => _store ?? OpenBackend([], static (_, _, _) => { }, index: null);

    /// <inheritdoc cref="DataDirectoryOptions.Timed"/>
    public Action<DiskOperation, TimeSpan>? Timed => _options.Timed;

    /// <summary>Whether the disk has space for a <see cref="Backend"/> that grows for a peer's sake. Thread-safe.</summary>
    public bool HasSpareRoom => DiskReserve.ForPeers.IsFreeIn(_fileSystem, _layout.Snapshots);

    /// <inheritdoc cref="Purger.HasSpareWal"/>
    public bool HasSpareWal => _purger.HasSpareWal;

    /// <summary>The write-ahead log. Available only after <see cref="Create"/> or <see cref="Recover"/>.</summary>
    public Wal Wal
    {
        get => _wal ?? throw new InvalidOperationException("The directory was neither created nor recovered.");
        internal set => _wal = value;
    }

    /// <summary>Creates missing directories, validates the contents and locks the directory against other processes.</summary>
    /// <exception cref="DataDirectoryException">The directory is unusable.</exception>
    public static DataDirectory Open(IFileSystem fileSystem, DataDirectoryOptions options, ILogger logger)
    {
        var layout = new DirectoryLayout(fileSystem, options);
        try
        {
            layout.Prepare(logger);
            var directoryLock = fileSystem.TryLockDirectory(layout.Member) ??
                throw DataDirectoryException.LockedElsewhere(layout.Member, layout.FlagOf(layout.Member));
            var directory = new DataDirectory(fileSystem, options, layout, directoryLock, logger);
            try
            {
                directory.Startup.Inspect();
                return directory;
            }
            catch
            {
                directory.Dispose();
                throw;
            }
        }
        catch (DiskFailedException failure)
        {
            throw new DataDirectoryException(failure, layout.FlagOf(failure.File));
        }
    }

    /// <summary>Creates the WAL of a new member in the directory's dialect.</summary>
    public void Create(WalMetadata metadata) => Startup.CreateIn(Dialect, metadata);

    /// <summary>Calls <see cref="DirectoryStartup.Read"/> and <see cref="DirectoryStartup.BeginWriting"/>.</summary>
    public RecoveredState Recover(Func<Entry, bool> requiresEtcd3)
    {
        var recovered = Startup.Read(requiresEtcd3);
        Startup.BeginWriting();
        return recovered;
    }

    /// <summary>
    /// Step one of taking a snapshot of the applied state: durably writes its marker to the WAL. Call it on the WAL's thread.
    /// </summary>
    /// <param name="id">The snapshot's term and index.</param>
    /// <param name="members">Its members in a cluster of version 3.5 or later, otherwise null.</param>
    /// <remarks>It does nothing once a leader's snapshot has replaced this one: etcd 3.7 starts from the last marker.</remarks>
    public void MarkSnapshot(EntryId id, SnapshotMetadata? members = null)
    {
        if (!Wal.HasSnapshotAfter(id.Index))
        {
            Wal.MarkSnapshot(id, isApplied: true, members);
        }
    }

    /// <summary>Starts receiving a snapshot from a leader. Thread-safe; several may be received concurrently.</summary>
    public IncomingSnapshot ReceiveSnapshot()
    {
        var name = $"{SnapshotWriter.TemporaryPrefix}-incoming-{Interlocked.Increment(ref _incomingCount)}";
        return new IncomingSnapshot(_fileSystem, Path.Combine(_layout.Snapshots, name), Dialect);
    }

    /// <summary>Starts receiving the backend that follows a snapshot. Returns null unless <see cref="KeepsV3Data"/>. Thread-safe.</summary>
    /// <param name="writeHeader">Leaves a long value out of a record.</param>
    public IncomingBackend? ReceiveBackend(HeaderWriter writeHeader)
    {
        var name = $"{SnapshotWriter.TemporaryPrefix}-incoming-{Interlocked.Increment(ref _incomingCount)}";
        return KeepsV3Data ? new IncomingBackend(_fileSystem, Path.Combine(_layout.Snapshots, name), writeHeader) { Timed = Timed } : null;
    }

    /// <summary>Starts a queue for a slow upload. Thread-safe.</summary>
    public SpoolFile CreateSpool() => new(_fileSystem, _layout.Snapshots);

    /// <summary>
    /// Replaces the log with a received snapshot, which the next startup loads. Call it on the WAL's thread. Durable on return; an
    /// earlier crash leaves the previous state.
    /// </summary>
    /// <param name="snapshot">The received file, which must be complete.</param>
    /// <param name="backend">The complete backend received after it; null if no v3 data is kept.</param>
    /// <param name="cluster">The membership as of the snapshot.</param>
    /// <param name="state">The accompanying hard state. Saving it is the commit point.</param>
    public void InstallSnapshot(IncomingSnapshot snapshot, IncomingBackend? backend, BackendMembership cluster, HardState state)
    {
        using var scope = _installGate.EnterScope();
        Invariant.Holds(snapshot.Metadata is not null);
        var id = snapshot.Metadata!.Id; // Checked just above.
        Invariant.Holds(state.Commit >= id.Index);
        Runs.Delete();
        Wal.MarkSnapshot(id, isApplied: false, cluster.Features.StoresRaftState ? snapshot.Metadata : null);
        if (backend is not null)
        {
            backend.MoveTo(_backend.PathOfReceived(id.Index)); // The current file is still needed until the state is saved.
        }
        else if (Dialect == Dialect.Etcd34)
        {
            _backend.PrepareForSnapshot(id.Index, cluster);
        }

        snapshot.MoveTo(_layout.Snapshots);
        _purger.KeepSnapshot(id);
        Wal.SaveSynced(state);
        if (backend is not null)
        {
            Repairs.SetDamagedBackendAside();
            _backend.Adopt(id.Index); // After a crash before this point, the next start does it.
            MarkIfHasV3Data();
        }

        Repairs.Finish(RepairStage.FetchState);
        _segments.Release(id.Index);
        if (backend?.HandOver(_backend.FilePath) is { } received && received != _store)
        {
            received.OnDamage = ReportDamage;
            received.ReadCopy = ReadCopy;
            _store?.OnDamage = null; // The member no longer needs it.
            _replacedStore?.Dispose();
            (_replacedStore, _store) = (_store, received);
        }

        DiskLog.AdoptedSnapshot(_logger, id);
    }

    /// <summary>Returns the <see cref="Backend"/> that the last snapshot has replaced, for the caller to close.</summary>
    public IDisposable TakeReplacedBackend() =>
        Interlocked.Exchange(ref _replacedStore, null) ?? throw new InvalidOperationException("No backend was replaced.");

    /// <summary>Returns the length of the backend; 0 if there is none.</summary>
    public long MeasureBackend() => _backend.Measure();

    /// <inheritdoc cref="IFileSystem.MeasurePageCache"/>
    public long? MeasurePageCache() => _fileSystem.MeasurePageCache();

    /// <summary>Step two of taking a snapshot, on any thread: streams the data to the snapshot file. Durable on return.</summary>
    /// <remarks>If <see cref="Backend"/> is in use, commit the snapshot's state to it first.</remarks>
    /// <param name="metadata">The snapshot's term, index and members.</param>
    /// <param name="cluster">The membership as of the snapshot.</param>
    /// <param name="writeData">Writes the v2 store's JSON.</param>
    /// <returns>The file's length in bytes.</returns>
    public long SaveSnapshot(SnapshotMetadata metadata, BackendMembership cluster, Action<IBufferWriter<byte>> writeData) =>
        SaveSnapshot(metadata, cluster, revisions: null, writeData);

    /// <summary>Saves a snapshot and replaces the backend, which must not be open: for a directory that is being restored.</summary>
    /// <param name="metadata">The snapshot's term, index and members.</param>
    /// <param name="cluster">The membership as of the snapshot.</param>
    /// <param name="revisions">The v3 buckets; null to leave the backend's unchanged.</param>
    /// <param name="writeData">Writes the v2 store's JSON.</param>
    /// <param name="scratch">A file that has the values of those buckets already, and becomes the backend.</param>
    /// <returns>The snapshot file's length in bytes.</returns>
    public long SaveSnapshot(
        SnapshotMetadata metadata, BackendMembership cluster, IReadOnlyList<BucketSource>? revisions, Action<IBufferWriter<byte>> writeData,
        ScratchBackend? scratch = null)
    {
        if (_store is { } open)
        {
            Invariant.Holds(revisions is null && open.Index >= metadata.Id.Index);
        }
        else if (revisions is not null && KeepsV3Data)
        {
            // Write this first: no snapshot may be ahead of the backend.
            _backend.WriteCheckpoint(metadata.Id.Index, cluster, revisions, scratch);
            MarkIfHasV3Data();
        }
        else if (Dialect == Dialect.Etcd34)
        {
            // Write this first: etcd 3.4 rejects a snapshot that is ahead of the backend.
            _backend.PrepareForSnapshot(metadata.Id.Index, cluster);
        }

        var bytes = SnapshotWriter.Write(_fileSystem, _layout.Snapshots, metadata, Dialect, writeData, Timed);
        _purger.KeepSnapshot(metadata.Id);
        DiskLog.SavedSnapshot(_logger, metadata.Id, bytes);
        return bytes;
    }

    /// <summary>Records that the backend has v3 data, so that its loss would be noticed. Call it after a commit. Thread-safe.</summary>
    public void MarkIfHasV3Data()
    {
        if (KeepsV3Data)
        {
            _recovery.MarkIfHasV3Data();
        }
    }

    /// <summary>Releases the WAL segments that a saved snapshot makes obsolete. Thread-safe.</summary>
    public void ReleaseWal(ulong snapshotIndex) => _segments.Release(snapshotIndex);

    /// <inheritdoc cref="Purger.KeepWalAfter"/>
    public void KeepWalAfter(ulong index) => _purger.KeepWalAfter(index);

    /// <summary>Reads entries that are written to the WAL. Reports damage in a segment that a start needs. Thread-safe.</summary>
    /// <exception cref="IOException">They are purged, damaged or unreadable.</exception>
    public IReadOnlyList<Entry> ReadEntries(LogRead read)
    {
        try
        {
            return _entries.Read(read);
        }
        catch (IOException failure) when (Damage.Of(failure) is { } damage)
        {
            if (_segments.ListPaths().Contains(damage.File))
            {
                ReportDamage(damage);
            }

            throw new IOException(damage.Describe(), failure); // Without the advice for a start that fails.
        }
    }

    /// <summary>Reads all that a start would need from the device, a step at a time. Any one thread may take the steps.</summary>
    /// <param name="report">Gets each damage, perhaps more than once.</param>
    /// <returns>The size of each step.</returns>
    /// <exception cref="IOException">A file cannot be read for another reason than damage.</exception>
    public IEnumerable<long> Scrub(Action<Damage> report) => new DirectoryScrub(_fileSystem, this, _segments, _purger, report).Run();

    /// <summary>Deletes the oldest snapshots and released segments beyond the retention limits. Thread-safe.</summary>
    public void Purge() => _purger.Run();

    /// <summary>Deletes only the segments among them. Thread-safe.</summary>
    public void PurgeWal() => _purger.PurgeSegments();

    /// <summary>Syncs everything, truncates the zeros after the end of the WAL, and unlocks the directory.</summary>
    public void CloseCleanly()
    {
        _purger.Stop();
        try
        {
            _wal?.CloseCleanly();
        }
        finally
        {
            Dispose();
        }
    }

    /// <summary>Call it if a start fails. Installers take the folder <c>member</c> for a member that has joined.</summary>
    public void DeleteIfUnused()
    {
        if (_wal is null && !Startup.IsInitialized)
        {
            _layout.DeleteUnused();
        }
    }

    /// <summary>Unlocks the directory and leaves the files as a crash would.</summary>
    public void Dispose()
    {
        _purger.Stop(); // Another thread may still be saving a snapshot, and would purge afterwards.
        SavedIndex.Close();
        _store?.Dispose();
        _replacedStore?.Dispose();
        _wal?.Dispose();
        _segments.Dispose();
        _directoryLock.Dispose();
    }

    /// <summary>Runs a function while neither a commit nor a snapshot changes the backend. Thread-safe.</summary>
    internal T WithBackendAtRest<T>(Func<BackendStore, T> read)
    {
        using var scope = _installGate.EnterScope();
        return Backend.BetweenCommits(() => read(Backend));
    }

    /// <summary>Closes a backend without keys, so that its file may be replaced. Returns whether one stays open.</summary>
    internal bool KeepBackendIfHasKeys()
    {
        if (_store is { HasKeys: false })
        {
            _store.Dispose();
            _store = null;
        }

        return _store is not null;
    }

    internal BackendStore OpenBackend(IEnumerable<string> buckets, BucketVisitor visit, IndexLookup? index)
    {
        var file = _fileSystem.Open(_backend.FilePath, FileOpenMode.Edit);
        try
        {
            return _store = new BackendStore(file, buckets, visit, index) { OnDamage = ReportDamage, ReadCopy = ReadCopy };
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private void ReportDamage(Damage damage) => OnDamage?.Invoke(damage);

    private ValueRead? ReadCopy(DamagedValue wanted, Span<byte> value, bool mayBlock) => CopyReader?.Invoke(wanted, value, mayBlock);
}
