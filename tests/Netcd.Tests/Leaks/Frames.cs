using System.Buffers.Binary;
using System.Text;

namespace Netcd.Tests.Leaks;

/// <summary>What a client sends over HTTP/1.1, WebSockets (RFC 6455) and HTTP/2 (RFC 9113).</summary>
internal static class Frames
{
    private const int WindowBytes = 1 << 30;

    /// <summary>The preface, default settings and a large window for the connection. A stream stalls after 64 KiB.</summary>
    public static byte[] Http2Start =>
        [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Http2(type: 4, flags: 0, stream: 0, []), .. WindowUpdate(stream: 0)];

    public static byte[] WebSocketClose => [0x88, 0x80, 0, 0, 0, 0];

    public static byte[] Http1(string method, string path, string headers, string body) =>
        Encoding.ASCII.GetBytes($"{method} {path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {body.Length}\r\n{headers}\r\n{body}");

    public static byte[] WebSocketUpgrade(string path, string headers) => Http1(
        "GET",
        path,
        "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
            + $"Sec-WebSocket-Key: {new string('A', 22)}==\r\n{headers}",
        body: "");

    /// <summary>A message below 126 bytes, with a mask of zeros.</summary>
    public static byte[] WebSocketText(string text) => [0x81, (byte)(0x80 | text.Length), 0, 0, 0, 0, .. Encoding.ASCII.GetBytes(text)];

    public static byte[] GrpcCall(int stream, string path, string? timeout, string? credentials, byte[] request)
    {
        byte[] headers =
        [
            .. Header(":method", "POST"), .. Header(":scheme", "http"), .. Header(":path", path), .. Header(":authority", "localhost"),
            .. Header("content-type", "application/grpc"), .. Header("hasleader", "true"),
            .. timeout is null ? [] : Header("grpc-timeout", timeout),
            .. credentials is null ? [] : Header("authorization", credentials),
        ];
        return
        [
            .. Http2(type: 1, flags: 4, stream, headers),
            .. Http2(type: 0, flags: 0, stream, [0, .. BigEndian(request.Length), .. request]),
        ];
    }

    public static byte[] EndStream(int stream) => Http2(type: 0, flags: 1, stream, []);

    public static byte[] CancelStream(int stream) => Http2(type: 3, flags: 0, stream, BigEndian(8));

    public static byte[] WindowUpdate(int stream) => Http2(type: 8, flags: 0, stream, BigEndian(WindowBytes));

    private static byte[] Header(string name, string value) =>
        [0, (byte)name.Length, .. Encoding.ASCII.GetBytes(name), (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];

    private static byte[] Http2(byte type, byte flags, int stream, byte[] payload) =>
        [.. BigEndian(payload.Length)[1..], type, flags, .. BigEndian(stream), .. payload];

    private static byte[] BigEndian(int number)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, number);
        return bytes;
    }
}
