using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Options;

namespace Netcd.Server.Backup.Reading;

/// <summary>Reads v3 keys of the past from a member's own backup, for the console. Thread-safe.</summary>
/// <remarks>Without an index, that is a whole restore. So one runs at a time, and gives up before memory or disk get scarce.</remarks>
public sealed class ArchivedKeys
{
    private const string Advice = "Use \"netcdctl undo\".";
    private const int KeyOverheadBytes = 100;

    /// <summary>The index of tiny keys takes several times their size in the backup.</summary>
    private const int MemoryPerByte = 4;

    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(20);

    private readonly MemberOptions _options;
    private readonly ArchiveOptions _archive;
    private readonly BackupTimelineMarkers _markers;
    private readonly TimeProvider _time;
    private readonly MvccReader _store;
    private int _isReading;

    internal ArchivedKeys(MemberOptions options, ArchiveOptions archive, BackupTimelineMarkers markers, MvccReader store, TimeProvider time)
    {
        _options = options;
        _archive = archive;
        _markers = markers;
        _time = time;
        _store = store;
    }

    /// <summary>Returns the keys of a range at a time, the revision then, and what the backup covers.</summary>
    /// <param name="time">The time.</param>
    /// <param name="start">The first key.</param>
    /// <param name="end">The key after the last; a zero byte for none.</param>
    /// <param name="cancellationToken">Ends the restore.</param>
    /// <exception cref="Exception">One that <see cref="DataCopy.IsDataError"/> accepts. Its message is for the user.</exception>
    public async Task<ArchivedRange> ReadAsync(
        DateTimeOffset time, byte[] start, byte[] end, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _isReading, 1) == 1)
        {
            throw new IOException("This member is reading the backup for another request. Try again.");
        }

        try
        {
            return await Task.Factory.StartNew(
                () => Read(new PointInTime { Time = time }, new KeyRange(start, end), cancellationToken),
                cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        finally
        {
            Volatile.Write(ref _isReading, 0);
        }
    }

    private ArchivedRange Read(PointInTime pointInTime, KeyRange range, CancellationToken cancellationToken)
    {
        var own = new ClusterPosition(_store.CurrentRevision, V2Index: null) { TimelineId = ClusterTimeline.ReadTag(_markers)?.TimelineId };
        using var archive = ArchiveStore.Open(
            _archive.ForReading(RetryTimeout, (_, time) => Task.Delay(time, cancellationToken).Wait(cancellationToken)), _time);
        try
        {
            using var state = Open(new TimelineList(archive), own, pointInTime, cancellationToken);
            return Read(state, range);
        }
        catch (ArchiveException failure) when (_archive.MayBeCuredByDeleted(failure))
        {
            throw new ArchiveException($"{failure.Message} The bucket keeps deleted objects. Use \"netcdctl undo --include-deleted\".");
        }
    }

    private ArchivedRange Read(PastState state, KeyRange range)
    {
        var keys = new List<ArchivedKey>();
        var roomBytes = _options.Memory.UnsavedBytesMax;
        foreach (var record in state.ReadKeys(range, state.Point.Revision, seek: null))
        {
            var fields = record.ReadFields();
            roomBytes -= fields.Key.Length + fields.Value.Length + KeyOverheadBytes;
            keys.Add(roomBytes >= 0
                ? new ArchivedKey(fields.Key.ToArray(), fields.Value.ToArray(), fields.Lease)
                : throw new IOException($"The folder is too large for the console. {Advice}"));
        }

        return new(state.Point.Revision, keys, state.Coverage);
    }

    /// <summary>It reads no deleted object: those may be older than the retention, and only the bucket's owner may have them.</summary>
    private PastState Open(TimelineList timelines, ClusterPosition own, PointInTime pointInTime, CancellationToken cancellationToken)
    {
        var choice = new TimelineChoice.Named(timelines.All.FirstOrDefault(one => one.Key == own.TimelineId)?.Key
            ?? throw new ArchiveException("The backup has nothing of this cluster yet."));
        var reader = new PastReader(timelines, choice, _options.DataDirectory)
        {
            TimeFlag = "the time",
            CountReads = () => (LimitReads(cancellationToken), null),
        };
        return reader.Find(pointInTime, own);
    }

    private Action<long> LimitReads(CancellationToken cancellationToken)
    {
        var roomBytes = Math.Min(
            Math.Min(_options.Memory.LimitBytes, _options.Heap.MeasureFreeForRequests()) / MemoryPerByte,
            DiskReserve.ForScratch.RoomIn(DataCopy.Files, _options.DataDirectory) / 2);
        return bytes =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (Interlocked.Add(ref roomBytes, -bytes) < 0)
            {
                throw new IOException($"The backup is too large for the memory or the disk that this member has free. {Advice}");
            }
        };
    }
}

/// <summary>The v3 keys of a range at a revision, with what the backup covers.</summary>
public sealed record ArchivedRange(long Revision, IReadOnlyList<ArchivedKey> Keys, Coverage Coverage);

/// <summary>A v3 key as the backup has it.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">Its value.</param>
/// <param name="Lease">Its lease; 0 for none.</param>
public sealed record ArchivedKey(byte[] Key, byte[] Value, long Lease);
