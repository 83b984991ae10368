using System.Buffers;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Netcd.Http.Connections;

/// <summary>Zeroes client data in the receive buffers.</summary>
internal static class SecretBytes
{
    /// <summary>Zeroes bytes of a pipe. Call it before advancing past them, since the memory may be reused after that.</summary>
    public static void Wipe(this in ReadOnlySequence<byte> received)
    {
        foreach (var segment in received)
        {
            CryptographicOperations.ZeroMemory(MemoryMarshal.AsMemory(segment).Span);
        }
    }
}
