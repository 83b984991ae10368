using System.Buffers;
using Microsoft.Extensions.Logging;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Indexing;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Repair;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Wire.Buckets;

namespace Netcd.Disk;

/// <summary>What a start reads from a <see cref="DataDirectory"/>, and how it makes that ready for writing. Single-threaded.</summary>
/// <remarks>
/// A new member calls <see cref="CreateIn"/>. An existing one calls <see cref="Read"/> and <see cref="ReadV3Data"/>, checks what it has
/// got, and only then calls <see cref="BeginWriting"/>.
/// </remarks>
public sealed class DirectoryStartup
{
    private readonly DataDirectory _directory;
    private readonly IFileSystem _fileSystem;
    private readonly DataDirectoryOptions _options;
    private readonly DirectoryLayout _layout;
    private readonly SegmentSet _segments;
    private readonly BackendFile _backend;
    private readonly BackendRecovery _recovery;
    private readonly Purger _purger;
    private readonly ILogger _logger;
    private readonly DirectoryInspector _inspection;
    private (EntryId Snapshot, WalContents Contents)? _read; // From Read until BeginWriting.
    private RecoveryStart? _unsaved; // From Read until CompleteSnapshot, if db stands for the snapshot.
    private ulong _backendIndex;
    private bool _leavesV3DataUntouched;

    internal DirectoryStartup(
        DataDirectory directory, IFileSystem fileSystem, DataDirectoryOptions options, DirectoryLayout layout, SegmentSet segments,
        BackendFile backend, BackendRecovery recovery, Purger purger, ILogger logger)
    {
        _directory = directory;
        _fileSystem = fileSystem;
        _options = options;
        _layout = layout;
        _segments = segments;
        _backend = backend;
        _recovery = recovery;
        _purger = purger;
        _logger = logger;
        _inspection = new DirectoryInspector(fileSystem, options, layout, segments, backend);
    }

    /// <summary>Whether the directory already holds a member. If so, call <see cref="Read"/>; otherwise <see cref="CreateIn"/>.</summary>
    public bool IsInitialized { get; private set; }

    /// <summary>Whether the last start had <c>--force-new-cluster</c>, so that it is left over now. Survives a crash.</summary>
    public bool WasForced
    {
        get => _directory.Markers.Forced.IsSet;
        set => _directory.Markers.Forced.Set(value);
    }

    /// <summary>Whether an etcd 3 was the last to use the directory. Known after <see cref="Read"/>.</summary>
    public bool IsFromEtcd { get; private set; }

    /// <summary>Whether that etcd was a 3.7 or later, whatever the cluster version. Known after <see cref="Read"/>.</summary>
    public bool IsFromEtcd37 { get; private set; }

    /// <inheritdoc cref="RecoveredState.RestoredIndex"/>
    public ulong RestoredIndex { get; private set; }

    /// <summary>Whether <see cref="CreateIn"/> or <see cref="BeginWriting"/> was called.</summary>
    public bool HasBegunWriting { get; private set; }

    internal Dialect Dialect { get; private set; }

    internal bool KeepsV3Data => Dialect == Dialect.Etcd34 && !_leavesV3DataUntouched;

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

    /// <summary>Loads the newest usable snapshot and the log after it. If the start fails now, the directory is as it was.</summary>
    /// <remarks>Only what an etcd would rename at its start is renamed: a corrupt snapshot, and a received <c>db</c>.</remarks>
    /// <param name="requiresEtcd3">
    /// Returns whether an entry raises the cluster version to 3, after which there is no rollback to etcd 2.3.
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
        using var file = isOwn ? _fileSystem.Open(_backend.FilePath, FileOpenMode.Observe) : null;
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
            var isOpen = _directory.KeepBackendIfHasKeys();
            _recovery.Prepare(_backendIndex, snapshot.Index, contents, isOpen, KeepsV3Data);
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
            SnapshotWriter.Write(
                _fileSystem, _layout.Snapshots, snapshot, Dialect, output => output.Write(encode(cluster).Span), _options.Timed);
        }

        _fileSystem.SyncDirectory(_layout.Snapshots);
        _directory.Wal.MarkSnapshot(snapshot.Id, isApplied: true, snapshot);
    }

    /// <summary>Reads the v3 data from the backend. Call it after <see cref="Read"/>.</summary>
    /// <param name="buckets">The buckets to read, in order.</param>
    /// <param name="visit">Receives the bucket name, key and value of each pair. They are valid only during the call.</param>
    /// <param name="visitHeader">If set, it receives the keys that <see cref="SavedIndex"/> has, in place of their pairs.</param>
    /// <returns>The consistent index. Later entries must be applied on top of the data.</returns>
    public ulong ReadV3Data(IEnumerable<string> buckets, BucketVisitor visit, HeaderVisitor? visitHeader)
    {
        if (!KeepsV3Data)
        {
            return 0;
        }

        if (_backend.Exists)
        {
            if (_backend.Summarize().HasBindingUsersOfEtcd(wereEnforced: IsFromEtcd || _directory.Markers.TakenOver.IsSet))
            {
                visit(BackendSchema.MetaBucket, UsersMarker.Key, []);
            }

            using var index = _directory.SavedIndex.TryRead(visitHeader);
            try
            {
                _directory.OpenBackend(buckets, visit, index);
            }
            finally
            {
                _directory.SavedIndex.LoadedRecords = index?.Records ?? 0;
            }
        }

        return _backendIndex;
    }

    /// <summary>Locks the segments, and finds out whose directory this is.</summary>
    internal void Inspect()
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
                _backend.FilePath, offset: null, $"lost the bucket \"{BackendSchema.KeyBucket}\", which may have held v3 keys",
                "Run \"netcdctl recover\" or, if there were none, move the file away.");
        }

        _leavesV3DataUntouched = _inspection.LeavesV3DataUntouched(summary, hasServed: _directory.Markers.HadV3Data.IsSet);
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
            if (!_backend.Exists && _directory.Repairs.ListAttempts().Count == 0) // A repair loses nothing.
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

    private void Start(WalContents contents)
    {
        HasBegunWriting = true;
        _directory.Wal = new Wal(_segments, Dialect, _options, contents, _logger);
        new WalDisk(_fileSystem, _options, _layout).Record();
    }
}
