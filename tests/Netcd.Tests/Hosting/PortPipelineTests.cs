using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Host.Ports;
using Netcd.Http.Accepting;

namespace Netcd.Tests.Hosting;

public sealed class PortPipelineTests
{
    private const string Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

    /// <summary>The bytes that a client sends, in one or two parts, and the handler that must receive all of them.</summary>
    [Theory]
    [InlineData("GET / HTTP/1.1", "", "http/1")]
    [InlineData("P", "UT / HTTP/1.1", "http/1")]
    [InlineData("PRI", "CE / HTTP/1.1", "http/1")]
    [InlineData(Preface, "", "http/2")]
    [InlineData("PRI * ", "HTTP/2.0\r\n\r\nSM\r\n\r\n", "http/2")]
    [InlineData("PR", "", "http/1")] // Then EOF. The HTTP/1 handler reports the error.
    public async Task The_first_bytes_choose_the_protocol(string first, string second, string expected)
    {
        using var socket = ListenSocket.Open(new IPEndPoint(IPAddress.Loopback, port: 0));
        var endPoint = Assert.IsType<IPEndPoint>(socket.LocalEndPoint);
        await using var listeners = new HttpListeners(new ConnectionLimit(10, EvictsIdle: false, Advice: ""), NullLoggerFactory.Instance);
        listeners.Add(socket, new PortPipeline(new EchoHandler("http/1"), TimeProvider.System) { Http2 = new EchoHandler("http/2") });
        await listeners.StartAsync(CancellationToken.None);

        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(endPoint);
        var stream = client.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes(first));
        await stream.WriteAsync(Encoding.ASCII.GetBytes(second));
        client.Client.Shutdown(SocketShutdown.Send);

        using var reader = new StreamReader(stream);
        Assert.Equal($"{expected}: {first}{second}", await reader.ReadToEndAsync());
    }

    /// <summary>Responds with its name and everything that the client sent.</summary>
    private sealed class EchoHandler(string name) : ConnectionHandler
    {
        public override async Task OnConnectedAsync(ConnectionContext connection)
        {
            await connection.Transport.Output.WriteAsync(Encoding.ASCII.GetBytes($"{name}: "));
            await connection.Transport.Input.CopyToAsync(connection.Transport.Output);
        }
    }
}
