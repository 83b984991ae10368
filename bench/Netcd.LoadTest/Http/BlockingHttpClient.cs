using System.Net;
using System.Text;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Http;

/// <summary>A synchronous HTTP client, for setup and for fixed-rate writes.</summary>
/// <param name="server">The server's address.</param>
/// <param name="timeout">How long to wait for a response before throwing an <see cref="IOException"/>; by default for ever.</param>
internal sealed class BlockingHttpClient(IPEndPoint server, TimeSpan timeout = default) : IDisposable
{
    private readonly ResponseReader _reader = new();
    private readonly byte[] _buffer = new byte[64 * 1024];
    private readonly Stream _stream = BenchEndPoint.Connect(server, isGrpc: false, timeout);

    /// <summary>Sends a request. Returns the status code, or 0 if the server closed the connection.</summary>
    public int Send(ReadOnlySpan<byte> request) => Exchange(request, body: null);

    /// <summary>Sends a GET and returns the response body.</summary>
    public string GetText(string path)
    {
        var text = new StringBuilder();
        Exchange(V2RequestTemplate.BuildGet(path), text);
        return text.ToString();
    }

    public void Dispose() => _stream.Dispose();

    private int Exchange(ReadOnlySpan<byte> request, StringBuilder? body)
    {
        _stream.Write(request);
        do
        {
            var received = _stream.Read(_buffer);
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
