using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Hosting;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Tests.Tls;

namespace Netcd.Tests.Hosting;

public sealed class HostWhitelistTests : IHttpHandler, IRejectedConnectionListener
{
    private readonly List<RejectedConnection> _rejected = [];

    [Theory]
    [InlineData("localhost", true)]
    [InlineData("localhost:2379", true)]
    [InlineData("Example.com", true)]
    [InlineData("example.com", false)]
    [InlineData("127.0.0.1:2379", false)]
    [InlineData("[::1]:2379", true)]
    public async Task A_request_must_have_a_whitelisted_host(string host, bool isServed)
    {
        var response = await SendRequestAsync(host);

        Assert.StartsWith(isServed ? "HTTP/1.1 200 " : "HTTP/1.1 421 Misdirected Request\r\n", response, StringComparison.Ordinal);
        Assert.Equal(isServed, _rejected.Count == 0);
    }

    /// <summary>Recorded from etcd 3.4.23.</summary>
    [Fact]
    public async Task A_request_for_another_host_gets_the_explanation_of_etcd()
    {
        var response = await SendRequestAsync("other:1");

        Assert.Contains("\r\nContent-Length: 367\r\n", response, StringComparison.Ordinal);
        Assert.EndsWith(
            "\r\n\r\n\netcd received your request, but the Host header was unrecognized.\n\n"
            + "To fix this, choose one of the following options:\n- Enable TLS, then any HTTPS request will be allowed.\n"
            + "- Add the hostname you want to use to the whitelist in settings.\n  - e.g. etcd --host-whitelist \"other\"\n\n"
            + "This requirement has been added to help prevent \"DNS Rebinding\" attacks (CVE-2018-5702).\n\n",
            response,
            StringComparison.Ordinal);
        Assert.Equal("other", Assert.Single(_rejected).ServerName);
    }

    ValueTask IHttpHandler.HandleAsync(HttpExchange exchange) => ValueTask.CompletedTask;

    void IRejectedConnectionListener.OnRejected(RejectedConnection connection) => _rejected.Add(connection);

    private async Task<string> SendRequestAsync(string host)
    {
        using var socket = ListenSocket.Open(new IPEndPoint(IPAddress.Loopback, port: 0));
        var port = Assert.IsType<IPEndPoint>(socket.LocalEndPoint).Port;
        await using var listeners = new HttpListeners(new ConnectionLimit(10, EvictsIdle: false, Advice: ""), NullLoggerFactory.Instance);
        listeners.Add(socket, new HttpConnectionHandler(
            new HostWhitelist(["localhost", "Example.com", "::1"], this, this), TimeProvider.System,
            NullLogger<HttpConnectionHandler>.Instance));
        await listeners.StartAsync(CancellationToken.None);
        return await TlsHost.SendAsync(
            port, System.Text.Encoding.ASCII.GetBytes($"GET /version HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n"));
    }
}
