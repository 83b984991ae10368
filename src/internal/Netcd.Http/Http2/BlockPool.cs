using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections.Features;

namespace Netcd.Http.Http2;

/// <summary>Pools the 4 KiB blocks of HTTP/2's pipes. Thread-safe.</summary>
/// <remarks>
/// Each stream holds a few blocks, so the shared array pool runs empty under load and makes garbage. Kestrel's own pool is
/// available only through dependency injection.
/// </remarks>
internal sealed class BlockPool : MemoryPool<byte>, IMemoryPoolFeature
{
    private const int BlockBytes = 4096;
    private const int MaxFreeBlocks = 4096; // 16 MiB; the garbage collector takes the rest.

    private readonly ConcurrentQueue<Block> _free = new();
    private int _freeCount;

    public override int MaxBufferSize => BlockBytes;

    public MemoryPool<byte> MemoryPool => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        if (!_free.TryDequeue(out var block))
        {
            return new Block(this);
        }

        Interlocked.Decrement(ref _freeCount);
        return block;
    }

    protected override void Dispose(bool disposing) => _free.Clear();

    private void Return(Block block)
    {
        if (Volatile.Read(ref _freeCount) < MaxFreeBlocks)
        {
            Interlocked.Increment(ref _freeCount);
            _free.Enqueue(block);
        }
    }

    private sealed class Block(BlockPool pool) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } = GC.AllocateUninitializedArray<byte>(BlockBytes);

        public void Dispose() => pool.Return(this);
    }
}
