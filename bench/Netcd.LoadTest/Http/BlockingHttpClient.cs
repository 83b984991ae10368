using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Netcd.LoadTest.Http;

/// <summary>A synchronous HTTP client, for setup and for fixed-rate writes.</summary>
internal sealed class BlockingHttpClient : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly ResponseReader _reader = new();
    private readonly byte[] _buffer = new byte[64 * 1024];

    /// <exception cref="SocketException">The connection was refused.</exception>
    public BlockingHttpClient(IPEndPoint server)
        : this(server, Timeout.InfiniteTimeSpan)
    {
    }

    /// <param name="server">The server's address.</param>
    /// <param name="timeout">How long to wait for a response before throwing a <see cref="SocketException"/>.</param>
    public BlockingHttpClient(IPEndPoint server, TimeSpan timeout)
    {
        _socket.NoDelay = true;
        _socket.ReceiveTimeout = (int)timeout.TotalMilliseconds;
        _socket.Connect(server);
    }

    /// <summary>Sends a request. Returns the status code, or 0 if the server closed the connection.</summary>
    public int Send(ReadOnlySpan<byte> request) => Exchange(request, body: null);

    /// <summary>Sends a GET and returns the response body.</summary>
    public string GetText(string path)
    {
        var text = new StringBuilder();
        Exchange(V2RequestTemplate.BuildGet(path), text);
        return text.ToString();
    }

    public void Dispose() => _socket.Dispose();

    private int Exchange(ReadOnlySpan<byte> request, StringBuilder? body)
    {
        _socket.Send(request);
        do
        {
            var received = _socket.Receive(_buffer);
            if (received == 0)
            {
                return 0;
            }

            ReadOnlySpan<byte> rest = _buffer.AsSpan(0, received);
            while (!rest.IsEmpty)
            {
                rest = rest[_reader.Feed(rest, out var chunk)..];
                body?.Append(Encoding.ASCII.GetString(chunk));
            }
        }
        while (!_reader.IsComplete);
        return _reader.Status;
    }
}
