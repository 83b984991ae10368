using System.Buffers;
using Microsoft.Extensions.Logging;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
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
    private readonly DirectoryInspector _inspection;
    private readonly BackendRecovery _recovery;
    private readonly Lock _installGate = new(); // Held while the file at the backend's path may not be that of the store.
    private (EntryId Snapshot, WalContents Contents)? _read; // From Read until BeginWriting.
    private RecoveryStart? _unsaved; // From Read until CompleteSnapshot, if db stands for the snapshot.
    private ulong _backendIndex;
    private Wal? _wal;
    private BackendStore? _store;
    private BackendStore? _replacedStore;
    private int _incomingCount;
    private bool _leavesV3DataUntouched;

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
        _inspection = new DirectoryInspector(fileSystem, options, layout, _segments, _backend);
        Markers = new MemberMarkers(fileSystem, layout.Member);
        _recovery = new BackendRecovery(_backend, Markers, logger);
        Index = new SavedIndex(fileSystem, layout.Member);
        Repairs = new RepairFiles(fileSystem, options);
        Pieces = new SoundPieces(fileSystem, options);
        EtcdReleases = new EtcdReleaseMarkers(fileSystem, layout.Member);
    }

    /// <summary>Whether the directory already holds a member. If so, call <see cref="Recover"/>; otherwise <see cref="Create"/>.</summary>
    public bool IsInitialized { get; private set; }

    /// <summary>The directory's dialect. Final after <see cref="Create"/> or <see cref="Recover"/>.</summary>
    public Dialect Dialect { get; private set; }

    /// <summary>
    /// Whether the backend holds this member's v3 data. False in the 2.3 dialect and when etcd's v3 data is left untouched; no buckets
    /// are read or saved then. Final once <see cref="Dialect"/> is.
    /// </summary>
    public bool KeepsV3Data => Dialect == Dialect.Etcd34 && !_leavesV3DataUntouched;

    /// <summary>Whether the last start used <c>--force-new-cluster</c> to form a single-member cluster. Survives a crash.</summary>
    public bool WasForced
    {
        get => Markers.Forced.IsSet;
        set => Markers.Forced.Set(value);
    }

    /// <summary>Whether an etcd 3 was the last to use the directory. Known after <see cref="Read"/>.</summary>
    public bool IsFromEtcd { get; private set; }

    /// <summary>Whether that etcd was a 3.7 or later, whatever the cluster version. Known after <see cref="Read"/>.</summary>
    public bool IsFromEtcd37 { get; private set; }

    /// <inheritdoc cref="RecoveredState.RestoredIndex"/>
    public ulong RestoredIndex { get; private set; }

    public MemberMarkers Markers { get; }

    public SavedIndex Index { get; }

    public RepairFiles Repairs { get; }

    public SoundPieces Pieces { get; }

    /// <summary>Called on the thread of a read or a commit that meets damage in <see cref="Backend"/> or the WAL.</summary>
    public Action<Damage>? OnDamage { get; set; }

    /// <summary>Serves a read that meets a damaged value in <see cref="Backend"/>.</summary>
    public CopyReader? CopyReader { get; set; }

    /// <summary>The etcd releases with which this member has shared its log.</summary>
    public EtcdReleaseMarkers EtcdReleases { get; }

    /// <summary>The histories of a continuous backup that are this cluster's.</summary>
    public BackupHistoryMarkers BackupHistories => new(_fileSystem, _layout.Member);

    /// <summary>The path of the file with the v3 keys, for messages.</summary>
    public string BackendPath => _backend.FilePath;

    /// <summary>
    /// The open file with the v3 data, if <see cref="KeepsV3Data"/>. Final once <see cref="Wal"/> is available.
    /// <see cref="InstallSnapshot"/> replaces it, and leaves the old one open for its readers (<see cref="TakeReplacedBackend"/>).
    /// </summary>
    public BackendStore Backend => _store ??= OpenBackend([], static (_, _, _) => { }, index: null);

    /// <inheritdoc cref="DataDirectoryOptions.Timed"/>
    public Action<DiskOperation, TimeSpan>? Timed => _options.Timed;

    /// <summary>Whether the disk has room for a <see cref="Backend"/> that grows for a peer's sake. Thread-safe.</summary>
    public bool HasSpareRoom => DiskReserve.ForPeers.IsFreeIn(_fileSystem, _layout.Snapshots);

    /// <inheritdoc cref="Purger.HasSpareWal"/>
    public bool HasSpareWal => _purger.HasSpareWal;

    /// <summary>The write-ahead log. Available only after <see cref="Create"/> or <see cref="Recover"/>.</summary>
    public Wal Wal => _wal ?? throw new InvalidOperationException("The directory was neither created nor recovered.");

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
                directory.Inspect();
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
    public void Create(WalMetadata metadata) => CreateIn(Dialect, metadata);

    /// <summary>Creates the WAL of a new member of a cluster that uses <paramref name="dialect"/>.</summary>
    public void CreateIn(Dialect dialect, WalMetadata metadata)
    {
        Invariant.Holds(!IsInitialized);
        Dialect = dialect;
        RemoveTemporaries();
        if (_segments.Locked.Count != 0)
        {
            DiskLog.UnfinishedCreation(_logger, _options.Path);
            _segments.AbandonUnfinished();
        }

        var header = new RecordWriter();
        header.AddCrc();
        header.AddMetadata(metadata);
        header.AddSnapshotMarker(EntryId.Zero);
        _layout.Sync();
        _segments.Add(index: 0, header.Frames);
        if (Dialect == Dialect.Etcd34)
        {
            // Create the backend after the WAL, or a crash would look like a lost WAL. Create it before the first entry, so that a WAL
            // with entries and no backend always means 2.3.
            _backend.EnsureConsistentIndex();
        }

        Start(new WalContents { Metadata = metadata, TailOffset = header.Frames.Length, TailCrc = header.Crc });
        IsInitialized = true;
        var name = dialect.Name();
        DiskLog.Created(_logger, _options.Path, name);
    }

    /// <summary>Calls <see cref="Read"/> and <see cref="BeginWriting"/>.</summary>
    public RecoveredState Recover(Func<Entry, bool> requiresEtcd3)
    {
        var recovered = Read(requiresEtcd3);
        BeginWriting();
        return recovered;
    }

    /// <summary>Loads the newest usable snapshot and the log after it. If the start fails now, the directory is as it was.</summary>
    /// <remarks>Only what an etcd would rename at its start is renamed: a corrupt snapshot, and a received <c>db</c>.</remarks>
    /// <param name="requiresEtcd3">
    /// Returns whether an entry raises the cluster version to 3, after which there is no way back to 2.3.
    /// </param>
    /// <exception cref="WalCorruptException">Records that may have been acknowledged are corrupt or missing.</exception>
    public RecoveredState Read(Func<Entry, bool> requiresEtcd3)
    {
        Invariant.Holds(IsInitialized);
        var start = new RecoveryReader(_fileSystem, _layout.Snapshots, _segments.Locked, _logger)
            .Read(() => BackendSnapshot.List(_fileSystem, _layout.Snapshots));
        var (snapshotId, snapshot, contents) = (start.Id, start.File, start.Contents);
        _unsaved = start.Membership is null ? null : start;
        FinalizeDialect(isEtcd34: Dialect == Dialect.Etcd34 || snapshot is { Dialect: Dialect.Etcd34 } ||
            contents.Entries.Any(requiresEtcd3));
        (_read, IsFromEtcd) = ((snapshotId, contents), contents.IsFromEtcd);
        IsFromEtcd37 = contents is { IsFromEtcd: true, OmitsEntryType: true };
        RestoredIndex = contents.RestoredIndex;
        if (Dialect == Dialect.Etcd34)
        {
            _backendIndex = _recovery.Check(snapshotId.Index, contents, KeepsV3Data);
        }

        return start.ToState(_fileSystem);
    }

    /// <summary>Returns the members that netcd has stored in <c>db</c>. None if an etcd wrote it: its restore keeps the old ones.</summary>
    public IReadOnlyList<MemberId> ListBackendMembers()
    {
        var isOwn = KeepsV3Data && _backend.Summarize() is { IsCheckpoint: true, IsFromEtcd: false };
        using var file = isOwn ? _fileSystem.Open(BackendPath, FileOpenMode.Observe) : null;
        return file is null ? [] : DamagedBackend.ReadMembers(new BoltReader(file));
    }

    /// <summary>Reads only the log, from one of its snapshot markers on. <c>db</c> and the snapshots must be set aside.</summary>
    public RecoveredState ReadLog(EntryId start)
    {
        var contents = new WalReader(_segments.Locked, start).Read();
        Dialect = Dialect.Etcd34;
        _read = (EntryId.Zero, contents); // So the new db is empty, and says so.
        return new RecoveredState(contents.Metadata!, null, null, contents.State, contents.Entries); // The reader demands the metadata.
    }

    /// <summary>Repairs a torn write and opens the WAL. Call it after <see cref="Read"/>.</summary>
    public void BeginWriting()
    {
        var (snapshot, contents) = _read ?? throw new InvalidOperationException("The directory was not read.");
        _read = null;
        RemoveTemporaries();
        new TailRepair(_fileSystem, _logger).Run(_segments.Newest, contents, Dialect);
        _fileSystem.SyncDirectory(_layout.Wal);
        if (Dialect == Dialect.Etcd34)
        {
            if (_store is { HasKeys: false })
            {
                _store.Dispose(); // A file without keys may be replaced.
                _store = null;
            }

            _recovery.Prepare(_backendIndex, snapshot.Index, contents, isOpen: _store is not null, KeepsV3Data);
        }

        _segments.Release(snapshot.Index);
        _purger.KeepSnapshot(snapshot);
        Start(contents);
        var dialect = Dialect.Name();
        DiskLog.Recovered(_logger, _options.Path, dialect, snapshot, contents.Entries.Count, contents.State.Term, contents.State.Commit);
    }

    /// <summary>Saves the file and the marker that etcd 3.8 has left out. Call it before anything else is written to the WAL.</summary>
    /// <param name="encode">Returns the JSON of a v2 store that has only the members and the version.</param>
    public void CompleteSnapshot(Func<BackendMembership, ReadOnlyMemory<byte>> encode)
    {
        if (Interlocked.Exchange(ref _unsaved, null) is not { Snapshot: { } snapshot, Membership: { } cluster } start)
        {
            return;
        }

        if (start.File is null)
        {
            SnapshotWriter.Write(_fileSystem, _layout.Snapshots, snapshot, Dialect, output => output.Write(encode(cluster).Span), Timed);
        }

        _fileSystem.SyncDirectory(_layout.Snapshots);
        Wal.MarkSnapshot(snapshot.Id, isApplied: true, snapshot);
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
    public IncomingBackend? ReceiveBackend()
    {
        var name = $"{SnapshotWriter.TemporaryPrefix}-incoming-{Interlocked.Increment(ref _incomingCount)}";
        return KeepsV3Data ? new IncomingBackend(_fileSystem, Path.Combine(_layout.Snapshots, name)) { Timed = Timed } : null;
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

    /// <summary>Reads the v3 data from the backend. Call it after <see cref="Read"/>.</summary>
    /// <param name="buckets">The buckets to read, in order.</param>
    /// <param name="visit">Receives the bucket name, key and value of each pair. They are valid only during the call.</param>
    /// <param name="visitHeader">If set, it receives the keys that <see cref="Index"/> has, in place of their pairs.</param>
    /// <returns>The consistent index. Later entries must be applied on top of the data.</returns>
    public ulong ReadV3Data(IEnumerable<string> buckets, BucketVisitor visit, HeaderVisitor? visitHeader)
    {
        if (!KeepsV3Data)
        {
            return 0;
        }

        if (_backend.Exists)
        {
            if (_backend.Summarize().HasBindingUsersOfEtcd(wereEnforced: IsFromEtcd || Markers.TakenOver.IsSet))
            {
                visit(BackendSchema.MetaBucket, UsersMarker.Key, []);
            }

            using var index = Index.TryRead(visitHeader);
            try
            {
                _store = OpenBackend(buckets, visit, index);
            }
            finally
            {
                Index.LoadedRecords = index?.Records ?? 0;
            }
        }

        return _backendIndex;
    }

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
    /// <returns>The snapshot file's length in bytes.</returns>
    public long SaveSnapshot(
        SnapshotMetadata metadata, BackendMembership cluster, IReadOnlyList<BucketSource>? revisions, Action<IBufferWriter<byte>> writeData)
    {
        if (_store is { } open)
        {
            Invariant.Holds(revisions is null && open.Index >= metadata.Id.Index);
        }
        else if (revisions is not null && KeepsV3Data)
        {
            _backend.WriteCheckpoint(metadata.Id.Index, cluster, revisions); // Write this first: no snapshot may be ahead of the backend.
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

    /// <summary>Unlocks the directory and leaves the files as a crash would.</summary>
    public void Dispose()
    {
        _purger.Stop(); // Another thread may still be saving a snapshot, and would purge afterwards.
        Index.Close();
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

    private void Start(WalContents contents)
    {
        _wal = new Wal(_segments, Dialect, _options, contents, _logger);
        new WalDisk(_fileSystem, _options, _layout).Record();
    }

    private void Inspect()
    {
        StorageVersion.RequireKnown(_fileSystem, _backend.FilePath);
        _segments.OpenAll(_logger);
        IsInitialized = _inspection.HasMember();
        if (!IsInitialized)
        {
            _inspection.CheckWalIsNotMissing();
        }

        Dialect = IsInitialized ? _inspection.DetectDialect() : _inspection.ChooseDialect();
        var summary = _backend.Summarize();
        if (IsInitialized && summary.HasLostKeyBucket)
        {
            throw DataDirectoryException.BackendDamaged(
                BackendPath, offset: null, $"lost the bucket \"{BackendSchema.KeyBucket}\", which may have held v3 keys",
                "Restore the data directory from a backup or, if there were none, move the file away.");
        }

        _leavesV3DataUntouched = _inspection.LeavesV3DataUntouched(summary, hasServed: Markers.HadV3Data.IsSet);
        if (_leavesV3DataUntouched && (summary.HasKeys || summary.HasEnforcedUsers))
        {
            DiskLog.V3KeysKept(_logger, _backend.FilePath);
        }
    }

    /// <summary>Call it only with the locks held: a running etcd has such files too.</summary>
    private void RemoveTemporaries()
    {
        _segments.RemoveTemporaries(_logger);
        foreach (var name in _fileSystem.List(_layout.Snapshots))
        {
            if (name.StartsWith(SnapshotWriter.TemporaryPrefix, StringComparison.Ordinal))
            {
                _fileSystem.DeleteFile(Path.Combine(_layout.Snapshots, name));
                DiskLog.RemovedTemporary(_logger, name);
            }
        }
    }

    private void FinalizeDialect(bool isEtcd34)
    {
        _inspection.CheckRequestedDialect(_layout.Wal, isEtcd34);
        if (isEtcd34)
        {
            Dialect = Dialect.Etcd34;
            if (!_backend.Exists && Repairs.ListAttempts().Count == 0) // A repair loses nothing.
            {
                DiskLog.LostBackend(_logger, _backend.FilePath);
            }
        }
        else if (_options.Dialect == Dialect.Etcd34)
        {
            Dialect = Dialect.Etcd34;
            DiskLog.ChangesDialect(_logger, _options.Path);
        }
    }

    private void ReportDamage(Damage damage) => OnDamage?.Invoke(damage);

    private ValueRead? ReadCopy(DamagedValue wanted, Span<byte> value, bool mayBlock) => CopyReader?.Invoke(wanted, value, mayBlock);

    private BackendStore OpenBackend(IEnumerable<string> buckets, BucketVisitor visit, IndexLookup? index)
    {
        var file = _fileSystem.Open(_backend.FilePath, FileOpenMode.Edit);
        try
        {
            return new BackendStore(file, buckets, visit, index) { OnDamage = ReportDamage, ReadCopy = ReadCopy };
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }
}
