using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Sockets;

/// <summary>An event-driven client connection.</summary>
/// <remarks>
/// Handlers run inline on the one thread that polls all sockets (see <c>Program</c>), so thousands of connections cost only their
/// system calls. Handlers must not block.
/// </remarks>
internal abstract class ReceivingSocket : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly SocketAsyncEventArgs _receive = new();
    private readonly SslStream? _tls;
    private readonly Lock _tlsWriteLock = new();
    private volatile bool _isDisposed;

    /// <param name="server">The server's address.</param>
    /// <param name="bufferBytes">The size of the receive buffer.</param>
    /// <param name="localAddress">The local address to bind, or null for any.</param>
    /// <param name="isGrpc">Whether it speaks HTTP/2.</param>
    protected ReceivingSocket(IPEndPoint server, int bufferBytes, IPAddress? localAddress = null, bool isGrpc = false)
    {
        if (localAddress is not null)
        {
            _socket.Bind(new IPEndPoint(localAddress, port: 0));
        }

        _socket.NoDelay = true;
        _socket.Connect(server);
        _tls = BenchEndPoint.Secure(_socket, server, isGrpc, isRoot: false);
        _receive.SetBuffer(new byte[bufferBytes]);
        _receive.Completed += (_, _) =>
        {
            if (HandleReceive())
            {
                Receive();
            }
        };
    }

    /// <summary>Whether the measurement has finished. Data that arrives later is ignored.</summary>
    protected bool IsDisposed => _isDisposed;

    public void Dispose()
    {
        _isDisposed = true;
        _socket.Dispose();
        _tls?.Dispose();
    }

    /// <summary>Sends the first bytes and starts receiving.</summary>
    protected void Open(ReadOnlySpan<byte> bytes)
    {
        Send(bytes);
        if (_tls is null)
        {
            Receive();
        }
        else
        {
            _ = ReceiveAsync(_tls);
        }
    }

    protected void Send(ReadOnlySpan<byte> bytes)
    {
        try
        {
            if (_tls is null)
            {
                _socket.Send(bytes);
                return;
            }

            lock (_tlsWriteLock)
            {
                _tls.Write(bytes);
            }
        }
        catch (Exception exception) when (exception is SocketException or IOException or ObjectDisposedException)
        {
            // The receive loop reports the closed connection, exactly once.
        }
    }

    /// <summary>Called with received bytes, which may be split anywhere.</summary>
    protected abstract void OnReceived(ReadOnlySpan<byte> bytes);

    /// <summary>Called when the server has closed the connection.</summary>
    protected abstract void OnClosed();

    private void Receive()
    {
        try
        {
            while (!_isDisposed && !_socket.ReceiveAsync(_receive))
            {
                if (!HandleReceive())
                {
                    return;
                }
            }
        }
        catch (ObjectDisposedException)
        {
            // The measurement has finished.
        }
    }

    private async Task ReceiveAsync(SslStream tls)
    {
        var buffer = _receive.MemoryBuffer;
        try
        {
            while (await tls.ReadAsync(buffer) is > 0 and var length && !_isDisposed)
            {
                OnReceived(buffer.Span[..length]);
            }
        }
        catch (Exception closed) when (closed is IOException or ObjectDisposedException)
        {
            // Reported below, unless the measurement has finished.
        }

        if (!_isDisposed)
        {
            OnClosed();
        }
    }

    /// <summary>Handles a completed receive. Returns false if the connection is closed.</summary>
    private bool HandleReceive()
    {
        if (_isDisposed)
        {
            return false;
        }

        if (_receive.SocketError != SocketError.Success || _receive.BytesTransferred == 0)
        {
            OnClosed();
            return false;
        }

        OnReceived(_receive.MemoryBuffer.Span[.._receive.BytesTransferred]);
        return !_isDisposed;
    }
}
