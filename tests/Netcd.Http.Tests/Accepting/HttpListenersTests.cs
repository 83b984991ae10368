using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Http.Accepting;

namespace Netcd.Http.Tests.Accepting;

public sealed class HttpListenersTests
{
    [Fact]
    public void This_runtime_takes_larger_blocks() => Assert.True(new SocketBlocks(blockBytes: 64 * 1024).TryUseIn(new()));

    [Fact]
    public async Task Each_socket_uses_its_own_handler_and_stopping_closes_open_connections()
    {
        var sockets = new[] { Listen(), Listen() };
        await using var listeners = new HttpListeners(new ConnectionLimit(100, EvictsIdle: false, Advice: ""), NullLoggerFactory.Instance);
        listeners.Add(sockets[0], Handler("client"));
        listeners.Add(sockets[1], Handler("peer"));
        using var early = await RequestAsync(sockets[0]); // Sent before the listeners start accepting.
        await listeners.StartAsync(CancellationToken.None);
        using var other = await RequestAsync(sockets[1]);

        Assert.EndsWith("\r\n\r\nclient", await ReadAsync(early), StringComparison.Ordinal);
        var response = await ReadAsync(other);
        Assert.EndsWith("\r\n\r\npeer", response, StringComparison.Ordinal);
        Assert.DoesNotContain("Server:", response, StringComparison.OrdinalIgnoreCase);

        var endPoint = EndPointOf(sockets[0]);
        await listeners.StopAsync();
        Assert.True(await IsClosedAsync(early));
        Assert.ThrowsAny<SocketException>(() =>
        {
            using var late = new TcpClient();
            late.Connect(endPoint);
        });
    }

    [Fact]
    public async Task At_the_limit_a_new_connection_waits_until_another_closes()
    {
        await using var listeners = new HttpListeners(
            new ConnectionLimit(1, EvictsIdle: false, Advice: ""), NullLoggerFactory.Instance);
        var socket = await StartAsync(listeners);
        using var first = await RequestAsync(socket);
        Assert.EndsWith("\r\n\r\nclient", await ReadAsync(first), StringComparison.Ordinal);

        using var second = await RequestAsync(socket);
        var response = ReadAsync(second);
        await RequestAgainAsync(first);
        Assert.False(response.IsCompleted);
        first.Close();

        Assert.EndsWith("\r\n\r\nclient", await response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Eviction_closes_the_connection_that_has_been_idle_longest()
    {
        await using var listeners = new HttpListeners(
            new ConnectionLimit(2, EvictsIdle: true, Advice: ""), NullLoggerFactory.Instance);
        var socket = await StartAsync(listeners);
        using var silent = new TcpClient();
        await silent.ConnectAsync(EndPointOf(socket));
        using var second = await RequestAsync(socket);
        await ReadAsync(second);

        using var third = await RequestAsync(socket);

        Assert.EndsWith("\r\n\r\nclient", await ReadAsync(third), StringComparison.Ordinal);
        Assert.True(await IsClosedAsync(silent));
        await RequestAgainAsync(second);
    }

    [Theory]
    [InlineData("GET / HTTP/1.1\r\n")]
    [InlineData("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf")]
    public async Task A_connection_that_stalls_mid_request_is_evicted_too(string partialRequest)
    {
        await using var listeners = new HttpListeners(
            new ConnectionLimit(1, EvictsIdle: true, Advice: ""), NullLoggerFactory.Instance);
        var socket = await StartAsync(listeners);
        using var silent = new TcpClient();
        await silent.ConnectAsync(EndPointOf(socket));
        await silent.GetStream().WriteAsync(Encoding.ASCII.GetBytes(partialRequest));

        using var second = await RequestAsync(socket);

        Assert.EndsWith("\r\n\r\nclient", await ReadAsync(second), StringComparison.Ordinal);
        Assert.True(await IsClosedAsync(silent));
    }

    [Fact]
    public async Task Stopping_does_not_wait_for_queued_connections()
    {
        var listeners = new HttpListeners(new ConnectionLimit(1, EvictsIdle: false, Advice: ""), NullLoggerFactory.Instance);
        var socket = await StartAsync(listeners);
        using var first = await RequestAsync(socket);
        await ReadAsync(first);
        using var second = await RequestAsync(socket);

        await listeners.DisposeAsync();

        Assert.True(await IsClosedAsync(second));
    }

    private static async Task<Socket> StartAsync(HttpListeners listeners)
    {
        var socket = Listen();
        listeners.Add(socket, Handler("client"));
        await listeners.StartAsync(CancellationToken.None);
        return socket;
    }

    private static async Task RequestAgainAsync(TcpClient client)
    {
        await client.GetStream().WriteAsync("GET / HTTP/1.1\r\nHost: a\r\n\r\n"u8.ToArray());
        Assert.EndsWith("\r\n\r\nclient", await ReadAsync(client), StringComparison.Ordinal);
    }

    private static HttpConnectionHandler Handler(string body) =>
        new(new FixedResponseHandler(Encoding.ASCII.GetBytes(body)), TimeProvider.System, NullLogger<HttpConnectionHandler>.Instance);

    private static Socket Listen() => ListenSocket.Open(new IPEndPoint(IPAddress.Loopback, port: 0));

    private static IPEndPoint EndPointOf(Socket socket) => Assert.IsType<IPEndPoint>(socket.LocalEndPoint);

    private static async Task<TcpClient> RequestAsync(Socket socket)
    {
        var client = new TcpClient();
        await client.ConnectAsync(EndPointOf(socket));
        await client.GetStream().WriteAsync("GET / HTTP/1.1\r\nHost: a\r\n\r\n"u8.ToArray());
        return client;
    }

    private static async Task<string> ReadAsync(TcpClient client)
    {
        var buffer = new byte[4096];
        return Encoding.ASCII.GetString(buffer, 0, await client.GetStream().ReadAsync(buffer));
    }

    /// <summary>Whether the server closed or reset the connection.</summary>
    private static async Task<bool> IsClosedAsync(TcpClient client)
    {
        try
        {
            return await ReadAsync(client) == "";
        }
        catch (IOException)
        {
            return true;
        }
    }

    private sealed class FixedResponseHandler(byte[] body) : IHttpHandler
    {
        public ValueTask HandleAsync(HttpExchange exchange)
        {
            exchange.Body.Write(body);
            return ValueTask.CompletedTask;
        }
    }
}
