using System.Buffers.Binary;
using System.Net.Sockets;

namespace Netcd.Api.V3.Tests.Connections;

/// <summary>A connection of HTTP/2, frame by frame: a client library would hide its pings, and that it connects anew.</summary>
internal sealed class Http2Frames : IDisposable
{
    public const byte Settings = 4;
    public const byte Ping = 6;
    public const byte GoAway = 7;
    public const byte Acknowledgement = 1;

    private const int HeadBytes = 9; // Of a frame (RFC 9113 §4.1).

    private readonly CancellationTokenSource _patience = new(TimeSpan.FromSeconds(60));
    private readonly TcpClient _client = new();

    public static async Task<Http2Frames> ConnectAsync(string clientUrl)
    {
        var (connection, url) = (new Http2Frames(), new Uri(clientUrl));
        await connection._client.ConnectAsync(url.Host, url.Port);
        await connection._client.GetStream().WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray());
        await connection.WriteAsync(Settings, flags: 0, []);
        return connection;
    }

    public ValueTask WriteAsync(byte type, byte flags, byte[] payload) =>
        _client.GetStream().WriteAsync((byte[])[0, 0, (byte)payload.Length, type, flags, 0, 0, 0, 0, .. payload], _patience.Token);

    /// <exception cref="EndOfStreamException">The server ended the connection.</exception>
    public async Task<(byte Type, byte Flags, byte[] Payload)> ReadAsync()
    {
        var head = new byte[HeadBytes];
        await _client.GetStream().ReadExactlyAsync(head, _patience.Token);
        var payload = new byte[BinaryPrimitives.ReadUInt32BigEndian(head) >> 8];
        await _client.GetStream().ReadExactlyAsync(payload, _patience.Token);
        return (head[3], head[4], payload);
    }

    public void Dispose()
    {
        _client.Dispose();
        _patience.Dispose();
    }
}
