using System.Buffers;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Netcd.Disk.Objects;
using Netcd.Mvcc.Values;
using Netcd.Server.Storage;

namespace Netcd.Server.Snapshots;

/// <summary>Passes a <c>db</c> image to a client of any speed, from a thread of its own.</summary>
/// <remarks>
/// The image is read at the client's pace until a compaction waits for its values. The rest then goes to a spool file at the pace of the
/// disk. The compaction waits for that, but not for the client.
/// </remarks>
public sealed class SnapshotDownload
{
    /// <summary>The size of a message's share of the file, as in etcd. Each part but the last has whole blobs.</summary>
    public const int BlobBytes = 32 * 1024;

    /// <summary>Further downloads get no spool file, so a compaction may overtake them.</summary>
    private const int SpoolsMax = 8;

    private const int QueuedPartsMax = 2;

    /// <summary>The spool file is synced in pieces of this size.</summary>
    private const int BatchBytes = 4 * PartWriter.PartBytes;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>A client that takes nothing for this long loses its spool file.</summary>
    private static readonly TimeSpan StallTimeMax = TimeSpan.FromMinutes(15);

    private readonly Channel<ArraySegment<byte>> _parts =
        Channel.CreateBounded<ArraySegment<byte>>(new BoundedChannelOptions(QueuedPartsMax) { SingleReader = true, SingleWriter = true });
    private readonly Queue<ArraySegment<byte>> _unspooled = new();
    private readonly ArrayBufferWriter<byte> _batch = new();
    private readonly SpoolFile _spool;
    private readonly StrongBox<int> _spools;
    private readonly BackgroundPacer _pacer;
    private readonly TimeProvider _time;
    private readonly CancellationToken _cancellationToken;
    private ValuePin _values;
    private Stage _stage;
    private bool _hasSpool;
    private Task? _room;

    /// <param name="spool">An empty spool file, which it owns.</param>
    /// <param name="spools">Counts the member's downloads that use theirs.</param>
    /// <param name="pacer">Paces the reads until a compaction waits for them.</param>
    /// <param name="time">The member's clock.</param>
    /// <param name="cancellationToken">Ends the download.</param>
    internal SnapshotDownload(
        SpoolFile spool, StrongBox<int> spools, BackgroundPacer pacer, TimeProvider time, CancellationToken cancellationToken)
    {
        _spool = spool;
        _spools = spools;
        _pacer = pacer;
        _time = time;
        _cancellationToken = cancellationToken;
    }

    private enum Stage
    {
        Direct,
        Spooling,

        /// <summary>There is no space for a spool file.</summary>
        Unprotected,
    }

    /// <summary>The file's content. A cancellation or a failed read ends it with that exception.</summary>
    /// <remarks>The reader returns the array of each part to the shared pool.</remarks>
    public ChannelReader<ArraySegment<byte>> Parts => _parts.Reader;

    /// <summary>Writes the image. The task ends when the last part is queued, or soon after a cancellation.</summary>
    /// <param name="image">The image.</param>
    /// <param name="values">A firm pin from before the image was captured. This method disposes of it.</param>
    public Task RunAsync(BackendImage image, ValuePin values)
    {
        _values = values;
        return Task.Factory.StartNew(() => Run(image), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private void Run(BackendImage image)
    {
        Exception? failure = null;
        try
        {
            var output = new PartWriter(Add);
            image.Write(output, _pacer, isUrgent: () => _values.IsAwaited);
            output.Finish();
            ReleaseValues();
            Drain();
        }
        catch (Exception ended) // The top of a thread.
        {
            failure = ended;
        }

        ReleaseValues();
        _spool.Dispose();
        ReturnSpool();
        _parts.Writer.TryComplete(failure);
    }

    private void Add(ArraySegment<byte> part)
    {
        _cancellationToken.ThrowIfCancellationRequested();
        while (_stage != Stage.Spooling)
        {
            if (_parts.Writer.TryWrite(part))
            {
                return;
            }

            if (_stage == Stage.Direct && _values.IsAwaited)
            {
                StartSpooling();
            }
            else
            {
                WaitForClient();
            }
        }

        _batch.Write(part);
        ArrayPool<byte>.Shared.Return(part.Array!); // It has one.
        if (_batch.WrittenCount >= BatchBytes)
        {
            SpoolBatch();
        }

        FeedClient();
    }

    private void StartSpooling()
    {
        _hasSpool = true;
        if (Interlocked.Increment(ref _spools.Value) <= SpoolsMax)
        {
            _stage = Stage.Spooling;
        }
        else
        {
            ReturnSpool();
            StopProtectingValues();
        }
    }

    private void SpoolBatch()
    {
        if (_spool.TryAdd(name: "", _batch.WrittenSpan))
        {
            _batch.ResetWrittenCount();
            return;
        }

        StopProtectingValues();
        Drain();
    }

    private void StopProtectingValues()
    {
        _stage = Stage.Unprotected;
        _values = _values.Loosen();
    }

    /// <summary>Sends the spool file, and then the batch that is not in it.</summary>
    private void Drain()
    {
        SendSpooled();
        Unspool(_batch.WrittenSpan);
        _batch.ResetWrittenCount();
        SendSpooled();
    }

    private void SendSpooled()
    {
        while (!FeedClient())
        {
            var startedAt = _time.GetTimestamp();
            while (!WaitForClient())
            {
                if (_time.GetElapsedTime(startedAt) >= StallTimeMax)
                {
                    throw new IOException($"the client has read nothing of the snapshot for {StallTimeMax.TotalMinutes} minutes");
                }
            }
        }
    }

    /// <summary>Queues what the client has room for. Returns whether the spool file is empty.</summary>
    private bool FeedClient()
    {
        while (true)
        {
            if (_unspooled.TryPeek(out var part))
            {
                if (!_parts.Writer.TryWrite(part))
                {
                    return false;
                }

                _unspooled.Dequeue();
            }
            else if (_spool.Take() is var (_, content))
            {
                Unspool(content);
            }
            else
            {
                return true;
            }
        }
    }

    private void Unspool(ReadOnlySpan<byte> content)
    {
        for (var start = 0; start < content.Length; start += PartWriter.PartBytes)
        {
            _unspooled.Enqueue(PartWriter.Copy(content[start..Math.Min(start + PartWriter.PartBytes, content.Length)]));
        }
    }

    /// <summary>Returns whether the client has made room within a short time.</summary>
    private bool WaitForClient()
    {
        _room ??= _parts.Writer.WaitToWriteAsync(CancellationToken.None).AsTask();
        var hasRoom = _room.Wait(PollInterval, _cancellationToken);
        _room = hasRoom ? null : _room;
        return hasRoom;
    }

    private void ReturnSpool()
    {
        if (_hasSpool)
        {
            _hasSpool = false;
            Interlocked.Decrement(ref _spools.Value);
        }
    }

    private void ReleaseValues()
    {
        _values.Dispose();
        _values = default;
    }
}
