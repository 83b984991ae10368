using System.Buffers.Binary;
using System.Net.Sockets;

namespace Netcd.Conformance.V3.Tests.Connections;

/// <summary>A frame-level HTTP/2 connection. A client library would hide pings and reconnects.</summary>
internal sealed class Http2FrameConnection : IDisposable
{
    public const byte Settings = 4;
    public const byte Ping = 6;
    public const byte GoAway = 7;
    public const byte Acknowledgement = 1;

    private const int FrameHeaderBytes = 9; // RFC 9113 §4.1.

    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromSeconds(60));
    private readonly TcpClient _client = new();

    public static async Task<Http2FrameConnection> ConnectAsync(string clientUrl)
    {
        var (connection, url) = (new Http2FrameConnection(), new Uri(clientUrl));
        await connection._client.ConnectAsync(url.Host, url.Port);
        await connection._client.GetStream().WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray());
        await connection.WriteAsync(Settings, flags: 0, []);
        return connection;
    }

    public ValueTask WriteAsync(byte type, byte flags, byte[] payload) =>
        _client.GetStream().WriteAsync((byte[])[0, 0, (byte)payload.Length, type, flags, 0, 0, 0, 0, .. payload], _timeout.Token);

    /// <exception cref="EndOfStreamException">The server closed the connection.</exception>
    public async Task<(byte Type, byte Flags, byte[] Payload)> ReadAsync()
    {
        var header = new byte[FrameHeaderBytes];
        await _client.GetStream().ReadExactlyAsync(header, _timeout.Token);
        var payload = new byte[BinaryPrimitives.ReadUInt32BigEndian(header) >> 8];
        await _client.GetStream().ReadExactlyAsync(payload, _timeout.Token);
        return (header[3], header[4], payload);
    }

    public void Dispose()
    {
        _client.Dispose();
        _timeout.Dispose();
    }
}
