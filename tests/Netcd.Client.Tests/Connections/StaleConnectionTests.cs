using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.TestKit.Processes;

namespace Netcd.Client.Tests.Connections;

/// <summary>A load balancer may close an idle connection just as the next request is sent on it.</summary>
public sealed class StaleConnectionTests
{
    [Fact]
    public async Task A_read_is_retried_on_a_new_connection_and_a_write_is_not()
    {
        var port = FreePorts.Take();
        using var listener = new TcpListener(IPAddress.Loopback, port);
        listener.Start();
        var serving = Task.Run(async () => await ServeOneRequestAsync(listener) + await ServeOneRequestAsync(listener));
        using var client = new NetcdClient(new NetcdClientOptions
        {
            Endpoints = [new Uri($"http://127.0.0.1:{port}")],
            HealthCheckInterval = Timeout.InfiniteTimeSpan, // The listener expects exactly these connections.
        });

        Assert.Equal("1", await client.Keys.FindValueAsync("/a"));
        Assert.Equal("1", await client.Keys.FindValueAsync("/a"));
        var failed = await Assert.ThrowsAsync<ClusterUnavailableException>(() => client.Keys.DeleteAsync("/a"));

        Assert.True(failed.MayBeDone);
        Assert.DoesNotContain("Content-", await serving, StringComparison.Ordinal);
        Assert.False(listener.Pending());
    }

    /// <summary>Responds to the first request of a connection and closes it at the second. Returns the first.</summary>
    private static async Task<string> ServeOneRequestAsync(TcpListener listener)
    {
        const string Body = """{"action":"get","node":{"key":"/a","value":"1"}}""";
        using var connection = await listener.AcceptTcpClientAsync();
        using var reader = new StreamReader(connection.GetStream());
        var request = await ReadHeadAsync(reader);
        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\nContent-Length: {Body.Length}\r\n\r\n{Body}"));
        await ReadHeadAsync(reader);
        return request;
    }

    private static async Task<string> ReadHeadAsync(StreamReader reader)
    {
        var head = new StringBuilder();
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            head.AppendLine(line);
        }

        return head.ToString();
    }
}
