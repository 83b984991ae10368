using System.Buffers;

namespace Netcd.Http.Tls;

/// <summary>What the first bytes of a TLS connection say before any cryptography is spent on them.</summary>
public static class ClientHello
{
    /// <summary>The type of the first record (RFC 8446 §5.1).</summary>
    public const byte RecordType = 22;

    /// <summary>The ALPN extension with <c>h2</c> alone (RFC 7301 §3.1).</summary>
    private static ReadOnlySpan<byte> OnlyHttp2 => [0, 16, 0, 5, 0, 3, 2, (byte)'h', (byte)'2'];

    /// <summary>The same from older releases of gRPC's C library.</summary>
    private static ReadOnlySpan<byte> GrpcAndHttp2 => "\bgrpc-exp\u0002h2"u8;

    /// <summary>Whether the client offers no HTTP/1.1, as gRPC clients do and probes do not. False if that has not arrived yet.</summary>
    public static bool IsOfGrpc(in ReadOnlySequence<byte> bytes) =>
        bytes.FirstSpan is [RecordType, .. var rest] && (rest.IndexOf(OnlyHttp2) >= 0 || rest.IndexOf(GrpcAndHttp2) >= 0);
}
