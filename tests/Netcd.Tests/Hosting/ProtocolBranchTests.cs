using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Host.Ports;
using Netcd.Http.Accepting;

namespace Netcd.Tests.Hosting;

public sealed class ProtocolBranchTests
{
    private const string Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

    /// <summary>What a client says, in one part or two, and who gets it, all of it.</summary>
    [Theory]
    [InlineData("GET / HTTP/1.1", "", "http/1")]
    [InlineData("P", "UT / HTTP/1.1", "http/1")]
    [InlineData("PRI", "CE / HTTP/1.1", "http/1")]
    [InlineData(Preface, "", "http/2")]
    [InlineData("PRI * ", "HTTP/2.0\r\n\r\nSM\r\n\r\n", "http/2")]
    [InlineData("PR", "", "http/1")] // And no more: HTTP/1 knows what to say.
    public async Task The_first_bytes_choose_the_protocol(string first, string second, string expected)
    {
        using var socket = ListenSocket.Open(new IPEndPoint(IPAddress.Loopback, port: 0));
        var place = Assert.IsType<IPEndPoint>(socket.LocalEndPoint);
        await using var listeners = new HttpListeners(new ConnectionLimit(10, EndsIdle: false, Advice: ""), NullLoggerFactory.Instance);
        listeners.Add(socket, new ProtocolBranch(
            [(Encoding.ASCII.GetBytes(Preface), new Repeater("http/2"))], new Repeater("http/1"), TimeProvider.System));
        await listeners.StartAsync(CancellationToken.None);

        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(place);
        var stream = client.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes(first));
        await stream.WriteAsync(Encoding.ASCII.GetBytes(second));
        client.Client.Shutdown(SocketShutdown.Send);

        using var reader = new StreamReader(stream);
        Assert.Equal($"{expected}: {first}{second}", await reader.ReadToEndAsync());
    }

    /// <summary>Answers with its name and all that the client said.</summary>
    private sealed class Repeater(string name) : ConnectionHandler
    {
        public override async Task OnConnectedAsync(ConnectionContext connection)
        {
            await connection.Transport.Output.WriteAsync(Encoding.ASCII.GetBytes($"{name}: "));
            await connection.Transport.Input.CopyToAsync(connection.Transport.Output);
        }
    }
}
