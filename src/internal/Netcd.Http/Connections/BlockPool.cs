using System.Buffers;
using Microsoft.AspNetCore.Connections.Features;

namespace Netcd.Http.Connections;

/// <summary>Pools the blocks of pipes. Thread-safe.</summary>
/// <remarks>
/// Each stream holds a few blocks, so the shared array pool runs empty under load and makes garbage. Kestrel's own pool is
/// available only through dependency injection.
/// </remarks>
/// <param name="blockBytes">The size of each block.</param>
/// <param name="freeBlocksMax">The garbage collector takes the rest.</param>
internal sealed class BlockPool(int blockBytes, int freeBlocksMax) : MemoryPool<byte>, IMemoryPoolFeature
{
    private readonly Lock _lock = new();
    private readonly Stack<Block> _free = new(); // The block that was used last is still in the cache.

    public override int MaxBufferSize => blockBytes;

    public MemoryPool<byte> MemoryPool => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, blockBytes);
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
        if (_free.Count < freeBlocksMax)
        {
            _free.Push(block);
        }
    }

    private sealed class Block(BlockPool pool) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } = GC.AllocateUninitializedArray<byte>(pool.MaxBufferSize);

        public void Dispose() => pool.Return(this);
    }
}
