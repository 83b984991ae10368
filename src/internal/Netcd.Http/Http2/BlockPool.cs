using System.Buffers;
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

    private readonly Lock _lock = new();
    private readonly Stack<Block> _free = new(); // The block that was used last is still in the cache.

    public override int MaxBufferSize => BlockBytes;

    public MemoryPool<byte> MemoryPool => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        lock (_lock)
        {
            if (_free.TryPop(out var block))
            {
                return block;
            }
        }

        return new Block(this);
    }

    protected override void Dispose(bool disposing)
    {
        using var scope = _lock.EnterScope();
        _free.Clear();
    }

    private void Return(Block block)
    {
        using var scope = _lock.EnterScope();
        if (_free.Count < MaxFreeBlocks)
        {
            _free.Push(block);
        }
    }

    private sealed class Block(BlockPool pool) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } = GC.AllocateUninitializedArray<byte>(BlockBytes);

        public void Dispose() => pool.Return(this);
    }
}
