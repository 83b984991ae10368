using System.Net;
using Netcd.LoadTest.Sockets;

namespace Netcd.LoadTest.Http;

/// <summary>A keep-alive HTTP/1.1 client connection with one request at a time.</summary>
internal abstract class KeepAliveConnection(IPEndPoint server, int bufferBytes, IPAddress? localAddress = null)
    : ReceivingSocket(server, bufferBytes, localAddress)
{
    private readonly ResponseReader _reader = new();

    /// <summary>Called when the response headers have arrived.</summary>
    protected virtual void OnHeaders(int status)
    {
    }

    /// <summary>Called with each part of the response body.</summary>
    protected virtual void OnBody(ReadOnlySpan<byte> chunk)
    {
    }

    /// <summary>Called when the response is complete.</summary>
    protected abstract void OnResponse(int status);

    protected override void OnReceived(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty && !IsDisposed)
        {
            Feed(ref bytes);
        }
    }

    private void Feed(ref ReadOnlySpan<byte> rest)
    {
        var wasInHeaders = _reader.IsInHeaders;
        rest = rest[_reader.Feed(rest, out var body)..];
        if (wasInHeaders && (_reader.IsComplete || !_reader.IsInHeaders))
        {
            OnHeaders(_reader.Status);
        }

        if (!body.IsEmpty)
        {
            OnBody(body);
        }

        if (_reader.IsComplete)
        {
            OnResponse(_reader.Status);
        }
    }
}
