using System.Buffers;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Netcd.Http.Connections;

namespace Netcd.Http.Accepting;

/// <summary>Sets how much Kestrel receives with one system call. Its own blocks have 4 KiB.</summary>
internal sealed class SocketBlocks(int blockBytes) : IMemoryPoolFactory<byte>
{
    private const int FreeBlocksMax = 32;

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => new BlockPool(blockBytes, FreeBlocksMax);

    /// <summary>Returns false on a runtime without the option, which is not public. Large requests then cost more.</summary>
    public bool TryUseIn(SocketTransportOptions options)
    {
        try
        {
            SetFactory(options, this);
            return true;
        }
        catch (MissingMethodException)
        {
            return false;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_MemoryPoolFactory")]
    private static extern void SetFactory(SocketTransportOptions options, IMemoryPoolFactory<byte> value);
}
