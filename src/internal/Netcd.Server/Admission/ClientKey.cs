using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Netcd.Server.Admission;

/// <summary>What makes requests those of one client: their user, else the name in their certificate, else their address.</summary>
/// <remarks>Of an IPv6 address only the /64 prefix counts, since one machine can use its whole /64.</remarks>
public readonly record struct ClientKey
{
    private const ulong Mapped = 0xffff_0000_0000;
    private const int AddressBytesMax = 16;

    /// <param name="network">The IPv6 prefix, or 0 for an IPv4 address.</param>
    /// <param name="address">The low 64 bits of the IPv4-mapped address (<c>ffff</c> and the IPv4 address), or 0.</param>
    internal ClientKey(ulong network, ulong address) => (Network, Address) = (network, address);

    /// <summary>The verified user, or null.</summary>
    internal string? User { get; private init; }

    /// <summary>Null if there is a user.</summary>
    internal string? Certificate { get; private init; }

    private ulong Network { get; }

    private ulong Address { get; }

    /// <summary>Returns the key of a request, without allocating.</summary>
    public static ClientKey Of(string? user, string? certificate, EndPoint? remote) =>
        user is not null ? new ClientKey { User = user }
        : !string.IsNullOrEmpty(certificate) ? new ClientKey { Certificate = certificate }
        : Of(remote);

    /// <summary>Returns the key of an address. Logins queue by it, since their user is not verified yet.</summary>
    public static ClientKey Of(EndPoint? remote)
    {
        if (remote is not IPEndPoint { Address: var address })
        {
            return default;
        }

        Span<byte> bytes = stackalloc byte[AddressBytesMax];
        address.TryWriteBytes(bytes, out var length);
        return address.AddressFamily == AddressFamily.InterNetwork || address.IsIPv4MappedToIPv6
            ? new ClientKey(0, Mapped | BinaryPrimitives.ReadUInt32BigEndian(bytes[(length - sizeof(uint))..]))
            : new ClientKey(BinaryPrimitives.ReadUInt64BigEndian(bytes), 0);
    }
}
