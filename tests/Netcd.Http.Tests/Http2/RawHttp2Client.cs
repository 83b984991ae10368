using System.Buffers.Binary;
using System.Net.Sockets;
using System.Text;

namespace Netcd.Http.Tests.Http2;

/// <summary>Writes HTTP/2 frames by hand, to send what HttpClient refuses to send.</summary>
internal sealed class RawHttp2Client : IDisposable
{
    public const byte Data = 0;
    public const byte Headers = 1;
    public const byte Reset = 3;
    public const byte Settings = 4;
    public const byte Ping = 6;
    public const byte GoAway = 7;
    public const byte WindowUpdate = 8;
    public const byte Continuation = 9;
    public const byte EndStream = 1;
    public const byte EndHeaders = 4;

    private readonly TcpClient _client = new() { NoDelay = true };
    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromSeconds(30));
    private int _streamId = -1;

    public static async Task<RawHttp2Client> ConnectAsync(Uri url)
    {
        var raw = new RawHttp2Client();
        await raw._client.ConnectAsync(url.Host, url.Port);
        await raw._client.GetStream().WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray());
        await raw.SendAsync(Settings, flags: 0, streamId: 0, []);
        return raw;
    }

    /// <summary>Encodes a GET whose authority and path enter HPACK's dynamic table, one byte per character.</summary>
    public static byte[] Get(string authority, string path) => [0x82, 0x86, 0x41, .. Literal(authority), 0x44, .. Literal(path)];

    public static byte[] Literal(string text) => [checked((byte)(sbyte)text.Length), .. Encoding.Latin1.GetBytes(text)];

    /// <summary>Sends a header block, split over two frames, and returns the response's body, or <c>reset</c>.</summary>
    public async Task<string> RequestAsync(byte[] headers)
    {
        _streamId += 2;
        await SendAsync(Headers, EndStream, _streamId, headers[..(headers.Length / 2)]);
        await SendAsync(Continuation, EndHeaders, _streamId, headers[(headers.Length / 2)..]);
        var body = new StringBuilder();
        while (true)
        {
            var (type, flags, payload) = await ReadAsync();
            body.Append(type == Data ? Encoding.Latin1.GetString(payload) : "");
            if (type is Reset or GoAway || (type is Data or Headers && (flags & EndStream) != 0))
            {
                return type is Reset or GoAway ? "reset" : body.ToString();
            }
        }
    }

    public Task OpenAsync(int streamId) => SendAsync(Headers, EndHeaders | EndStream, streamId, Get("a", "/a"));

    /// <summary>Skips frames up to one of a type, and returns its payload.</summary>
    public async Task<byte[]> ReadUntilAsync(byte type)
    {
        while (true)
        {
            var frame = await ReadAsync();
            if (frame.Type == type)
            {
                return frame.Payload;
            }
        }
    }

    /// <summary>Sends a ping. Returns null for its ack, or the payload of a GOAWAY that came first.</summary>
    public async Task<byte[]?> PingAsync()
    {
        await SendAsync(Ping, flags: 0, streamId: 0, new byte[8]);
        while (true)
        {
            if (await ReadAsync() is (Ping or GoAway, _, var payload) frame)
            {
                return frame.Type == GoAway ? payload : null;
            }
        }
    }

    public async Task<(byte Type, byte Flags, byte[] Payload)> ReadAsync()
    {
        var header = new byte[9];
        await _client.GetStream().ReadExactlyAsync(header, _timeout.Token);
        var payload = new byte[BinaryPrimitives.ReadInt32BigEndian(header) >>> 8];
        await _client.GetStream().ReadExactlyAsync(payload, _timeout.Token);
        return (header[3], header[4], payload);
    }

    public void Dispose()
    {
        _client.Dispose();
        _timeout.Dispose();
    }

    public async Task SendAsync(byte type, byte flags, int streamId, byte[] payload)
    {
        byte[] frame =
            [0, (byte)(payload.Length >> 8), (byte)payload.Length, type, flags, 0, 0, (byte)(streamId >> 8), (byte)streamId, .. payload];
        await _client.GetStream().WriteAsync(frame, _timeout.Token);
    }
}
