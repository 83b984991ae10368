using System.Buffers;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Netcd.Http.Accepting;

/// <summary>What a connection begins with.</summary>
public enum Preface
{
    /// <summary>The client has left, or the server stops.</summary>
    None,
    TimedOut,
    Http1,
    Http2,

    /// <summary>A ClientHello that offers no HTTP/1.1, as gRPC clients send and probes do not.</summary>
    TlsOfGrpc,
    Tls,
    Other,
}

/// <summary>Peeks at the first bytes of a connection, and leaves them for its handler.</summary>
public static class FirstBytes
{
    /// <summary>RFC 8446 §5.1.</summary>
    private const byte TlsRecordType = 22;

    /// <summary>RFC 9113 §3.4.</summary>
    private static ReadOnlySpan<byte> Http2Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8;

    /// <summary>The ALPN extension with <c>h2</c> alone (RFC 7301 §3.1).</summary>
    private static ReadOnlySpan<byte> OnlyHttp2 => [0, 16, 0, 5, 0, 3, 2, (byte)'h', (byte)'2'];

    /// <summary>The same from older releases of gRPC's C library.</summary>
    private static ReadOnlySpan<byte> GrpcAndHttp2 => "\bgrpc-exp\u0002h2"u8;

    public static async Task<Preface> PeekAsync(ConnectionContext connection, TimeSpan timeout, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(connection);
        var stopping = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using var deadline = new CancellationTokenSource(timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, stopping);
        var input = connection.Transport.Input;
        var seenBytes = 0L;
        try
        {
            while (true)
            {
                var read = await input.ReadAsync(linked.Token);
                var bytes = read.Buffer;
                if (Classify(bytes, isFinal: read.IsCompleted || read.IsCanceled) is { } preface)
                {
                    input.AdvanceTo(bytes.Start, bytes.GetPosition(seenBytes)); // The next read returns them at once.
                    return preface;
                }

                seenBytes = bytes.Length;
                input.AdvanceTo(bytes.Start, bytes.End);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or IOException)
        {
            return deadline.IsCancellationRequested ? Preface.TimedOut : Preface.None;
        }
    }

    /// <summary>Returns null while the bytes may still become the preface of HTTP/2.</summary>
    private static Preface? Classify(ReadOnlySequence<byte> bytes, bool isFinal)
    {
        Span<byte> start = stackalloc byte[(int)Math.Min(bytes.Length, Http2Preface.Length)];
        bytes.Slice(0, start.Length).CopyTo(start);
        return start switch
        {
            _ when Http2Preface.SequenceEqual(start) => Preface.Http2,
            _ when Http2Preface.StartsWith(start) && !isFinal => null,
            [] => Preface.None,
            [TlsRecordType, ..] =>
                bytes.FirstSpan.IndexOf(OnlyHttp2) >= 0 || bytes.FirstSpan.IndexOf(GrpcAndHttp2) >= 0 ? Preface.TlsOfGrpc : Preface.Tls,
            [var first, ..] => char.IsAsciiLetterUpper((char)first) ? Preface.Http1 : Preface.Other,
        };
    }
}
