using Netcd.Server.Admission;
using Netcd.Server.Scheduling;
using Netcd.Server.Time;

namespace Netcd.Api.V3.Responses;

/// <summary>A protobuf response that is encoded once, chunk by chunk, so that a large one is never fully buffered.</summary>
/// <remarks>A chunk may end inside a nested message, but never inside a scalar or bytes field.</remarks>
internal abstract class V3Response
{
    private long _written;

    /// <summary>The encoded size of the whole response.</summary>
    public long Length { get; protected set; }

    /// <summary>The keys that it returns or reports as deleted.</summary>
    public long KeyCount { get; protected set; }

    /// <summary>Whether it is encoded on the thread pool.</summary>
    public bool IsLarge => Length > 32 << 10;

    public bool IsComplete => _written == Length;

    /// <summary>In whose turn the chunks after the first are encoded.</summary>
    public Requester Requester { get; set; }

    /// <summary>Has the threads that read values from the disk.</summary>
    public IMemberThreads Threads { get; set; } = DedicatedThreads.Instance;

    /// <summary>Ends the wait for a thread that reads values from the disk.</summary>
    public CancellationToken CancellationToken { get; set; }

    /// <summary>The buffer size that <see cref="WriteChunkAsync"/> needs.</summary>
    public int NextChunkBytes => Length - _written <= ChunkBytes ? (int)(Length - _written) : Math.Max(ChunkBytes, NextItemBytes);

    /// <summary>Smaller chunks cost more thread switches.</summary>
    protected virtual int ChunkBytes => 256 * 1024;

    /// <summary>The size of what <see cref="TryWriteItem"/> writes next.</summary>
    protected abstract int NextItemBytes { get; }

    /// <summary>Encodes as many items as fit, and returns their size. Moves to a thread of its own if a value is only on disk.</summary>
    public ValueTask<int> WriteChunkAsync(Memory<byte> buffer) => _written == 0 ? WriteItemsAsync(buffer) : WriteInTurnAsync(buffer);

    /// <summary>Encodes the next part that cannot be split, such as one key.</summary>
    /// <returns>False if it would have to wait for the disk. The caller then discards what it wrote.</returns>
    protected abstract bool TryWriteItem(ref FieldWriter writer, bool mayBlock);

    private async ValueTask<int> WriteInTurnAsync(Memory<byte> buffer)
    {
        await Requester.WaitForChunkTurnAsync(NextChunkBytes);
        return await WriteItemsAsync(buffer);
    }

    private ValueTask<int> WriteItemsAsync(Memory<byte> buffer) =>
        TryWriteItems(buffer.Span, mayBlock: false, out var length) ? new(length) : WriteFromDiskAsync(buffer, length);

    private async ValueTask<int> WriteFromDiskAsync(Memory<byte> buffer, int start)
    {
        Requester.Request?.Enter(RequestPhase.Disk);
        await Threads.SwitchFor(LongWork.ForDisk, CancellationToken);
        TryWriteItems(buffer.Span[start..], mayBlock: true, out var length);
        Requester.Request?.Enter(RequestPhase.Response);
        return start + length;
    }

    private bool TryWriteItems(Span<byte> buffer, bool mayBlock, out int length)
    {
        var writer = new FieldWriter(buffer);
        var isDone = true;
        for (length = 0; _written + length < Length && NextItemBytes <= buffer.Length - length; length = writer.Length)
        {
            if (!TryWriteItem(ref writer, mayBlock))
            {
                isDone = false;
                break;
            }
        }

        _written += length;
        return isDone;
    }
}
