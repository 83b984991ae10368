using System.Net;
using System.Net.Sockets;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Clients;

/// <summary>A slow consumer: a v2 stream watch that stops reading for a while.</summary>
internal sealed class SlowStreamWatcher : IDisposable
{
    private const int ReceiveBufferBytes = 16 * 1024;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(3);

    private readonly ResponseReader _reader = new();
    private readonly byte[] _buffer = new byte[64 * 1024];
    private readonly Stream _stream;

    /// <summary>Starts the watch and blocks until the response headers arrive.</summary>
    public SlowStreamWatcher(IPEndPoint server, string directory)
    {
        _stream = BenchEndPoint.Connect(
            server, isGrpc: false, timeout: default, static socket => socket.ReceiveBufferSize = ReceiveBufferBytes);
        _stream.Write(V2RequestTemplate.BuildGet($"/v2/keys/{directory}?wait=true&recursive=true&stream=true"));
        var length = _stream.Read(_buffer);
        _reader.Feed(_buffer.AsSpan(0, length), out _);
    }

    /// <summary>The number of events received.</summary>
    public long EventCount { get; private set; }

    /// <summary>Whether the server closed the stream, which tells the client that it has missed events.</summary>
    public bool WasClosed { get; private set; }

    /// <summary>Reads until the stream is closed or idle.</summary>
    public void Drain()
    {
        _stream.ReadTimeout = (int)IdleTimeout.TotalMilliseconds;
        try
        {
            while (!WasClosed)
            {
                Read();
            }
        }
        catch (IOException failure)
        {
            // A timeout means that the server has nothing more to send. A reset counts as closing the stream.
            WasClosed = failure.InnerException is not SocketException { SocketErrorCode: SocketError.TimedOut };
        }
    }

    public void Dispose() => _stream.Dispose();

    private void Read()
    {
        var received = _stream.Read(_buffer);
        ReadOnlySpan<byte> rest = _buffer.AsSpan(0, received);
        while (!rest.IsEmpty)
        {
            rest = rest[_reader.Feed(rest, out var body)..];
            EventCount += body.Count((byte)'\n');
        }

        WasClosed = received == 0 || _reader.IsComplete;
    }
}
