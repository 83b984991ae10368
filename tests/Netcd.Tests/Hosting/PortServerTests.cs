using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Host.Ports;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Server.Logging;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.Tests.Tls;
using Netcd.Tls;

namespace Netcd.Tests.Hosting;

public sealed class PortServerTests : IDisposable
{
    private readonly CertificateFolder _directory = new();
    private readonly ListenPorts _ports = new(ListenSocket.Open);
    private readonly TestAuthority _authority;

    public PortServerTests() => _authority = _directory.NewAuthority("ca");

    public void Dispose()
    {
        _ports.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task One_port_serves_http_and_https()
    {
        var port = FreePorts.Take();
        await using var listeners = await ServeAsync($"http://127.0.0.1:{port},https://127.0.0.1:{port}");
        using var silent = new TcpClient();
        await silent.ConnectAsync(IPAddress.Loopback, port); // Sends nothing, and must not block other clients.

        Assert.Equal("plain", await GetAsync($"http://127.0.0.1:{port}/", connect: null));
        Assert.Equal("secure", await GetAsync($"https://localhost:{port}/", connect: null));
    }

    [Fact]
    public async Task A_socket_file_serves_http_and_https()
    {
        var name = $"netcd-test:{FreePorts.Take()}";
        await using (await ServeAsync($"unix://{name},unixs://{name}"))
        {
            Assert.Equal("plain", await GetAsync("http://localhost/", ConnectAsync));
            Assert.Equal("secure", await GetAsync("https://localhost/", ConnectAsync));
        }

        Assert.False(File.Exists(name));

        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(name), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
    }

    private async Task<HttpListeners> ServeAsync(string urls)
    {
        var server = _authority.Issue("server");
        var settings = TestSettings.FromFlags("--cert-file", server.CertFile, "--key-file", server.KeyFile).ClientTls;
        ListenPortTests.Open(_ports, urls, new TlsFileReloader(settings, TimeProvider.System, NullLogger.Instance));
        Assert.Single(_ports[PortKind.Client]);
        var refusals = new RejectedConnectionLog(TimeProvider.System, NullLogger.Instance);
        var guards = new GuardCounters(TimeProvider.System, NullLogger.Instance);
        return await new PortServer(_ports, PortLimits.Default, refusals, guards, NullLoggerFactory.Instance)
            .ServeClientsAsync(new ClientHandlers(new TlsEchoHandler()), http2: null);
    }

    private async Task<string> GetAsync(
        string url, Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>>? connect)
    {
        using var handler = TlsHost.HandlerOf(client: null, _authority);
        handler.ConnectCallback = connect;
        using var http = new HttpClient(handler);
        return await http.GetStringAsync(new Uri(url));
    }

    /// <summary>Responds with whether the request used TLS.</summary>
    private sealed class TlsEchoHandler : IHttpHandler
    {
        public ValueTask HandleAsync(HttpExchange exchange)
        {
            exchange.Write(exchange.IsTls ? "secure"u8 : "plain"u8);
            return ValueTask.CompletedTask;
        }
    }
}
