using System.Net;
using System.Net.Sockets;
using Netcd.LoadTest.Http;

namespace Netcd.LoadTest.Clients;

/// <summary>A slow consumer: a v2 stream watch that stops reading for a while.</summary>
internal sealed class SlowStreamWatcher : IDisposable
{
    private const int ReceiveBufferBytes = 16 * 1024;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(3);

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly ResponseReader _reader = new();
    private readonly byte[] _buffer = new byte[64 * 1024];

    /// <summary>Starts the watch and blocks until the response headers arrive.</summary>
    public SlowStreamWatcher(IPEndPoint server, string directory)
    {
        _socket.ReceiveBufferSize = ReceiveBufferBytes;
        _socket.Connect(server);
        _socket.Send(V2RequestTemplate.BuildGet($"/v2/keys/{directory}?wait=true&recursive=true&stream=true"));
        var length = _socket.Receive(_buffer);
        _reader.Feed(_buffer.AsSpan(0, length), out _);
    }

    /// <summary>The number of events received.</summary>
    public long EventCount { get; private set; }

    /// <summary>Whether the server closed the stream, which tells the client that it has missed events.</summary>
    public bool WasClosed { get; private set; }

    /// <summary>Reads until the stream is closed or idle.</summary>
    public void Drain()
    {
        _socket.ReceiveTimeout = (int)IdleTimeout.TotalMilliseconds;
        try
        {
            while (!WasClosed)
            {
                Read();
            }
        }
        catch (SocketException)
        {
            // A timeout means that the server has nothing more to send. A reset counts as closing the stream.
            WasClosed = !_socket.Connected;
        }
    }

    public void Dispose() => _socket.Dispose();

    private void Read()
    {
        var received = _socket.Receive(_buffer);
        ReadOnlySpan<byte> rest = _buffer.AsSpan(0, received);
        while (!rest.IsEmpty)
        {
            rest = rest[_reader.Feed(rest, out var body)..];
            EventCount += body.Count((byte)'\n');
        }

        WasClosed = received == 0 || _reader.IsComplete;
    }
}
