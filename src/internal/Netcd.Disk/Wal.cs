using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Netcd.Disk.Files;
using Netcd.Disk.Segments;
using Netcd.Raft;
using Netcd.Raft.Log;

namespace Netcd.Disk;

/// <summary>The write-ahead log. Makes a member's entries and hard state durable before any peer or client is told of them.</summary>
/// <remarks>
/// One thread at a time may write, and another may call <see cref="Sync"/> meanwhile. After a failed write or fsync, the content of
/// the disk is unknown, so every later call throws the same <see cref="DiskFailedException"/>. The exception is a write to a full disk
/// (<see cref="DiskFailedException.IsRetryable"/>): it leaves the log unchanged, and the call may be retried.
/// </remarks>
public sealed class Wal : IDisposable
{
    private const long SlowSyncLimitMs = 1000;
    private const long RetryCutAfterBytes = 1024 * 1024;
    private const int PageBytes = 4096;
    private const int SmallWriteBytesMax = 2 * PageBytes;

    private readonly SegmentSet _segments;
    private readonly DataDirectoryOptions _options;
    private readonly WalMetadata _metadata;
    private readonly ILogger _logger;
    private readonly RecordWriter _records = new();
    private readonly int _zeroFillBytes;
    private readonly Lock _syncGate = new(); // The kernel reports an error to only one of two concurrent syncs.

    private IFile _tail;
    private long _offset;
    private long _preallocatedEnd;
    private long _cutOffset;
    private uint _crc;
    private HardState _state;
    private ulong _lastIndex;
    private ulong _lastSnapshotIndex;
    private long _writeCount;
    private long _syncedCount;
    private long _lastSyncTicks;
    private long? _markedWrite; // The write that ended with the last sync mark; null before this process has written one.
    private volatile DiskFailedException? _failure;

    /// <summary>Opens a WAL for appending at the end that recovery found.</summary>
    internal Wal(SegmentSet segments, Dialect dialect, DataDirectoryOptions options, WalContents contents, ILogger logger)
    {
        Invariant.Holds(contents.Metadata is not null);
        _segments = segments;
        _options = options;
        _metadata = contents.Metadata!; // Checked just above.
        _logger = logger;
        _zeroFillBytes = dialect == Dialect.Etcd34 ? options.ZeroFillBytes : 0;
        _tail = segments.Newest.File;
        _offset = contents.TailOffset;
        _preallocatedEnd = _tail.Length;
        _cutOffset = options.SegmentBytes;
        _crc = contents.TailCrc;
        _state = contents.State;
        _lastIndex = contents.LastIndex;
    }

    /// <summary>How long the last sync took. Any thread.</summary>
    public TimeSpan LastSyncTime => new(Volatile.Read(ref _lastSyncTicks));

    /// <summary>Appends entries and the hard state, and returns once they are durable.</summary>
    /// <param name="state">The hard state after the entries. Written if it is not empty and has changed.</param>
    /// <param name="entries">Consecutive entries. They may overwrite the end of the log, but must not leave a gap.</param>
    /// <remarks>
    /// A state that only advances the commit index is written but not synced. A crash may lose it, and the next leader restores it
    /// (Raft §5.3).
    /// </remarks>
    public void Save(HardState state, IReadOnlyList<Entry> entries)
    {
        var mustSync = MustSync(state, entries);
        AppendRecords(state, entries, endsWithMark: false);
        if (mustSync)
        {
            Sync();
        }
    }

    /// <summary>Appends as <see cref="Save"/> does, but leaves the sync to the caller, who may write again before it has ended.</summary>
    /// <returns>The number of the write, for <see cref="ConfirmSynced"/>.</returns>
    /// <remarks>
    /// After a power cut, several writes may be torn. Sync marks let recovery distinguish that from corruption: a mark is written only
    /// once the one before it is synced (docs/formats/wal.md).
    /// </remarks>
    public long Write(HardState state, IReadOnlyList<Entry> entries)
    {
        Invariant.Holds(!state.IsEmpty);
        var isFirstMark = _markedWrite is null;
        var endsWithMark = MustSync(state, entries) && (isFirstMark || _markedWrite <= Volatile.Read(ref _syncedCount));
        AppendRecords(state, entries, endsWithMark);
        _writeCount++;
        if (endsWithMark)
        {
            _markedWrite = _writeCount;
            if (isFirstMark)
            {
                Sync(); // Without a mark before them, recovery would assume that the next writes did not overlap.
            }
        }

        return _writeCount;
    }

    /// <summary>Makes all that was written before the call durable.</summary>
    public void Sync()
    {
        lock (_syncGate)
        {
            ThrowIfFailed();
            var start = Stopwatch.GetTimestamp();
            RunOrFail(static wal => wal._tail.Sync());
            var elapsed = Stopwatch.GetElapsedTime(start);
            Volatile.Write(ref _lastSyncTicks, elapsed.Ticks);
            _options.LogSynced?.Invoke(elapsed);
            var elapsedMs = (long)elapsed.TotalMilliseconds;
            if (elapsedMs > SlowSyncLimitMs)
            {
                DiskLog.SlowSync(_logger, _tail.Path, elapsedMs, SlowSyncLimitMs);
            }
        }
    }

    /// <summary>Records that a <see cref="Sync"/> which began after this <see cref="Write"/> has ended. Any thread.</summary>
    public void ConfirmSynced(long write) => Volatile.Write(ref _syncedCount, write);

    /// <summary>Returns the newest segment, and the end of what is written to it. Any thread.</summary>
    internal (string Path, long Offset) FindEnd()
    {
        using var scope = _syncGate.EnterScope();
        return (_tail.Path, Volatile.Read(ref _offset));
    }

    /// <summary>Begins a new segment, so that a later snapshot makes all present ones obsolete.</summary>
    /// <returns>False if its file cannot be created. The log then goes on in the present segment.</returns>
    public bool TryBeginSegment()
    {
        var previous = _tail;
        _cutOffset = 0;
        CutIfFull();
        return _tail != previous;
    }

    /// <summary>Whether a snapshot after this index was marked since the log was opened.</summary>
    internal bool HasSnapshotAfter(ulong index) => _lastSnapshotIndex > index;

    /// <summary>Appends a state and syncs it, even if only its commit index has changed.</summary>
    internal void SaveSynced(HardState state)
    {
        Save(state, []);
        Sync();
    }

    /// <summary>Durably records that the log up to an entry is, or is about to be, covered by a snapshot.</summary>
    /// <param name="id">The term and index of the snapshot.</param>
    /// <param name="isApplied">
    /// Whether this log's entry at that index was applied. A received snapshot may cover a different entry at that index, so the commit
    /// index must not advance before its file exists.
    /// </param>
    /// <param name="members">The members to record, as etcd 3.5 does; null for none.</param>
    internal void MarkSnapshot(EntryId id, bool isApplied, SnapshotMetadata? members = null)
    {
        ThrowIfFailed();
        CutIfFull();
        _records.Reset(_crc);
        var state = _state;
        if (isApplied && id.Index <= _lastIndex && id.Index > state.Commit)
        {
            // etcd 3.4 uses a snapshot only if the WAL's commit index has reached it. An applied entry is committed.
            state = state with { Commit = id.Index };
            _records.AddState(state);
        }

        _records.AddSnapshotMarker(id, members);
        Append();
        Sync();
        _state = state;
        _lastIndex = Math.Max(_lastIndex, id.Index);
        _lastSnapshotIndex = id.Index;
    }

    /// <summary>Truncates the preallocated zeros and syncs the file.</summary>
    internal void CloseCleanly()
    {
        if (_failure is null)
        {
            TruncateAndSyncTail();
        }

        Dispose();
    }

    /// <summary>Closes and unlocks the files without syncing, as a crash would.</summary>
    public void Dispose()
    {
        _failure ??= new DiskFailedException(_tail.Path, "write", offset: null, DiskError.Other, "the log was closed");
        _segments.Dispose();
    }

    private void ThrowIfFailed()
    {
        if (_failure is { } failure)
        {
            throw new DiskFailedException(failure.File, failure.Operation, failure.Offset, failure.Error, failure.Cause);
        }
    }

    private bool MustSync(HardState state, IReadOnlyList<Entry> entries) =>
        entries.Count != 0 || (!state.IsEmpty && (state.Term != _state.Term || state.Vote != _state.Vote));

    private void AppendRecords(HardState state, IReadOnlyList<Entry> entries, bool endsWithMark)
    {
        ThrowIfFailed();
        var writesState = endsWithMark || (!state.IsEmpty && state != _state);
        if (entries.Count == 0 && !writesState)
        {
            return;
        }

        CutIfFull();
        _records.Reset(_crc);
        for (var i = 0; i < entries.Count; i++)
        {
            // Never write what recovery would reject.
            Invariant.Holds(i == 0 ? entries[i].Index <= _lastIndex + 1 : entries[i].Index == entries[i - 1].Index + 1);
            Invariant.Holds(entries[i].Type == EntryType.Normal || !entries[i].Data.IsEmpty);
            _records.AddEntry(entries[i]);
        }

        if (writesState)
        {
            Invariant.Holds(state.Term != 0);
            AddState(state, endsWithMark);
        }

        Append();
        _state = writesState ? state : _state;
        _lastIndex = entries.Count == 0 ? _lastIndex : entries[^1].Index;
    }

    /// <summary>A sync mark is a state that is written twice, which every etcd and netcd reads.</summary>
    private void AddState(HardState state, bool isMark)
    {
        _records.AddState(state);
        if (isMark)
        {
            _records.AddState(state);
        }
    }

    private void Append()
    {
        var bytes = _records.Frames.Length;
        var zeros = ZerosAfter(_offset + bytes);
        var start = Stopwatch.GetTimestamp();
        try
        {
            _records.AddZeros(zeros);
            try
            {
                _tail.WriteAhead(_offset, _records.Frames, singlePages: bytes <= SmallWriteBytesMax ? zeros / PageBytes : 0);
            }
            catch (DiskFailedException full) when (full.Error == DiskError.Full && zeros != 0)
            {
                _records.RemoveZeros(zeros);
                _tail.Write(_offset, _records.Frames);
                zeros = 0;
            }
        }
        catch (DiskFailedException failure)
        {
            RollBack(failure);
            throw;
        }

        _options.Timed?.Invoke(DiskOperation.WalWrite, Stopwatch.GetElapsedTime(start));
        _options.LogWritten?.Invoke(bytes);
        _offset += bytes;
        _preallocatedEnd = Math.Max(_preallocatedEnd, _offset + zeros);
        _crc = _records.Crc;
    }

    /// <summary>Returns how many zeros to preallocate with a write: none while it ends within the preallocated space.</summary>
    /// <remarks>
    /// An fsync is faster if the file neither grows nor allocates blocks. Only one write in hundreds pays for the zeros.
    /// </remarks>
    private int ZerosAfter(long end)
    {
        return _zeroFillBytes == 0 || end <= _preallocatedEnd
            ? 0
            : (int)(((end + _zeroFillBytes) / PageBytes * PageBytes) - end);
    }

    /// <summary>Handles a failed write. If the disk was full, truncates the partial write so that the WAL stays usable.</summary>
    private void RollBack(DiskFailedException failure)
    {
        if (!failure.IsRetryable)
        {
            _failure = failure;
            return;
        }

        try
        {
            _tail.SetLength(_offset);
            _preallocatedEnd = _offset;
        }
        catch (DiskFailedException second)
        {
            _failure = second;
        }
    }

    private void CutIfFull()
    {
        if (_offset < _cutOffset)
        {
            return;
        }

        TruncateAndSyncTail(); // Do this first, or a crash could keep the new segment and lose the end of this one, breaking the CRC chain.
        _records.Reset(_crc);
        _records.AddCrc();
        _records.AddMetadata(_metadata);
        if (!_state.IsEmpty)
        {
            AddState(_state, isMark: _markedWrite is not null);
        }

        try
        {
            _segments.Add(_lastIndex + 1, _records.Frames);
        }
        catch (DiskFailedException failure) when (!_segments.IsUncertain)
        {
            DiskLog.SegmentNotBegun(_logger, failure.Message);
            _cutOffset = _offset + RetryCutAfterBytes;
            return;
        }
        catch (DiskFailedException failure)
        {
            _failure = failure;
            throw;
        }

        lock (_syncGate)
        {
            _tail = _segments.Newest.File;
            _offset = _records.Frames.Length;
        }

        _preallocatedEnd = _offset;
        _cutOffset = _options.SegmentBytes;
        _crc = _records.Crc;
        DiskLog.BeganSegment(_logger, _tail.Path);
    }

    private void TruncateAndSyncTail()
    {
        lock (_syncGate)
        {
            ThrowIfFailed();
            RunOrFail(static wal =>
            {
                if (wal._tail.Length > wal._offset)
                {
                    wal._tail.SetLength(wal._offset);
                }

                wal._tail.Sync();
            });
        }

        _preallocatedEnd = _offset;
    }

    private void RunOrFail(Action<Wal> action)
    {
        try
        {
            action(this);
        }
        catch (DiskFailedException failure)
        {
            _failure = failure;
            throw;
        }
    }
}
