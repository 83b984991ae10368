using System.Buffers.Binary;
using System.Runtime.Versioning;
using static Netcd.Platform.Tls.OpenSsl;

namespace Netcd.Platform.Tls;

/// <summary>Sends a HelloRetryRequest for P-256 if the only key share of a client is for P-384 or P-521 (RFC 8446 §4.1.4).</summary>
/// <remarks>In OpenSSL 3.0 those cost more than all else in a handshake. Both sides must allow P-256.</remarks>
[SupportedOSPlatform("linux")]
internal static unsafe class KeyShareRetry
{
    // From ssl.h, tls1.h and obj_mac.h, and IANA's numbers of the groups.
    private const int SetGroups = 92, GetSharedGroup = 93, GroupsExtension = 10, KeyShareExtension = 51, P256Nid = 415;
    private const byte P256 = 23, P384 = 24, P521 = 25;

    /// <summary>OpenSSL shows the system's policy only in the groups that it shares with a client.</summary>
    private static bool _isAllowed;

    /// <summary>Call it after a step of a server's handshake.</summary>
    public static void ReadPolicy(nint ssl)
    {
        for (var index = 0; !_isAllowed && SSL_ctrl(ssl, GetSharedGroup, index, text: null) is > 0 and var group; index++)
        {
            _isAllowed |= group == P256Nid;
        }
    }

    /// <summary>Call it on the client's hello, before OpenSSL chooses a group.</summary>
    public static void RequestIfCheaper(nint ssl)
    {
        if (!_isAllowed || ReadExtension(ssl, KeyShareExtension) is not [_, _, 0, P384 or P521, _, _, .. var key] shares
            || key.Length != BinaryPrimitives.ReadUInt16BigEndian(shares[4..]))
        {
            return;
        }

        var groups = ReadExtension(ssl, GroupsExtension);
        for (var at = sizeof(ushort); at < groups.Length; at += sizeof(ushort))
        {
            if (groups[at..] is [0, P256, ..])
            {
                _ = SSL_ctrl(ssl, SetGroups, value: 0, "P-256");
                return;
            }
        }
    }

    private static ReadOnlySpan<byte> ReadExtension(nint ssl, int type) =>
        SSL_client_hello_get0_ext(ssl, type, out var data, out var length) == 1 ? new((void*)data, (int)length) : [];
}
