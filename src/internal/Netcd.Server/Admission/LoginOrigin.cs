using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Netcd.Server.Admission;

/// <summary>
/// The source of a login: an IPv4 address, or the /64 prefix of an IPv6 address, since one machine can use its whole /64.
/// </summary>
/// <param name="Network">The IPv6 prefix, or 0 for an IPv4 address.</param>
/// <param name="Address">The low 64 bits of the IPv4-mapped address (<c>ffff</c> and the IPv4 address), or 0.</param>
public readonly record struct LoginOrigin(ulong Network, ulong Address)
{
    private const ulong Mapped = 0xffff_0000_0000;
    private const int AddressBytesMax = 16;

    /// <summary>Returns the origin of an address, without allocating.</summary>
    public static LoginOrigin Of(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[AddressBytesMax];
        address.TryWriteBytes(bytes, out var length);
        return address.AddressFamily == AddressFamily.InterNetwork || address.IsIPv4MappedToIPv6
            ? new LoginOrigin(0, Mapped | BinaryPrimitives.ReadUInt32BigEndian(bytes[(length - sizeof(uint))..]))
            : new LoginOrigin(BinaryPrimitives.ReadUInt64BigEndian(bytes), 0);
    }
}
