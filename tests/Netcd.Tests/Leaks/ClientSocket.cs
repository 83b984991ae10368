using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Netcd.Tests.Leaks;

/// <summary>A client's connection, which discards what it receives and can end in any way.</summary>
internal sealed class ClientSocket : IDisposable
{
    private readonly Socket _socket;
    private readonly Stream _stream;
    private long _receivedBytes;

    private ClientSocket(Socket socket, Stream stream)
    {
        (_socket, _stream) = (socket, stream);
        Closed = DrainAsync();
    }

    public long ReceivedBytes => Volatile.Read(ref _receivedBytes);

    /// <summary>Completes when either side has closed the connection.</summary>
    public Task Closed { get; }

    public static async Task<ClientSocket> ConnectAsync(int port, SslClientAuthenticationOptions? tls)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPAddress.Loopback, port);
        var plain = new NetworkStream(socket);
        if (tls is null)
        {
            return new ClientSocket(socket, plain);
        }

        var secure = new SslStream(plain);
        await secure.AuthenticateAsClientAsync(tls);
        return new ClientSocket(socket, secure);
    }

    public async Task SendAsync(byte[] bytes)
    {
        try
        {
            await _stream.WriteAsync(bytes);
        }
        catch (IOException)
        {
            // The server has closed the connection first.
        }
    }

    public void HalfClose() => Shutdown(SocketShutdown.Send);

    public void Reset() => _socket.Close(timeout: 0);

    public void Dispose()
    {
        Shutdown(SocketShutdown.Both);
        _socket.Dispose();
        _stream.Dispose();
    }

    private void Shutdown(SocketShutdown direction)
    {
        try
        {
            _socket.Shutdown(direction);
        }
        catch (Exception closed) when (closed is SocketException or ObjectDisposedException)
        {
            // It has been reset.
        }
    }

    private async Task DrainAsync()
    {
        var buffer = new byte[4096];
        try
        {
            for (int count; (count = await _stream.ReadAsync(buffer)) > 0;)
            {
                Interlocked.Add(ref _receivedBytes, count);
            }
        }
        catch (Exception closed) when (closed is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // Either side has reset or closed it.
        }
    }
}
