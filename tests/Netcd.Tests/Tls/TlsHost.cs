using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Configuration;
using Netcd.Host.Ports;
using Netcd.Host.Tls;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Http.Tls;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.Tls;

namespace Netcd.Tests.Tls;

/// <summary>An HTTP and an HTTPS listener that respond with the common names in the client's certificate chain.</summary>
internal sealed class TlsHost : IAsyncDisposable, IRejectedConnectionListener, IHttpHandler, ITlsServer
{
    private readonly HttpListeners _listeners = new(new ConnectionLimit(1000, EvictsIdle: false, Advice: ""), NullLoggerFactory.Instance);
    private readonly TlsServer _tls;
    private int _handshakes;
    private int _connections;
    private int _closedConnections;

    private TlsHost(TlsFileReloader files, TimeProvider time, HandshakeQueue queue)
    {
        var plain = new HttpConnectionHandler(this, time, NullLogger<HttpConnectionHandler>.Instance, this);
        var termination = new TlsTermination(this, queue, this, time);
        var secure = new PortPipeline(plain, time) { Tls = termination, PlainUntil = new(canceled: true) };
        _tls = new TlsServer(files, time);
        Socket[] sockets = [Listen(), Listen()];
        (PlainPort, SecurePort) = (PortOf(sockets[0]), PortOf(sockets[1]));
        _listeners.Add(sockets[0], plain);
        _listeners.Add(sockets[1], new CountingHandler(secure, this));
    }

    public int PlainPort { get; }

    public int SecurePort { get; }

    /// <summary>The number of handshakes started.</summary>
    public int Handshakes => Volatile.Read(ref _handshakes);

    /// <summary>The number of connections to the secure port whose timeout has started.</summary>
    public int Connections => Volatile.Read(ref _connections);

    public int ClosedConnections => Volatile.Read(ref _closedConnections);

    /// <summary>The reasons for rejected connections.</summary>
    public ConcurrentQueue<string> Rejections { get; } = [];

    /// <summary>The most recently rejected connection.</summary>
    public RejectedConnection? LastRejected { get; private set; }

    public static Task<TlsHost> StartAsync(TlsSettings settings) => StartAsync(settings, TimeProvider.System);

    public static async Task<TlsHost> StartAsync(TlsSettings settings, TimeProvider time, HandshakeQueue? queue = null)
    {
        var host = new TlsHost(new TlsFileReloader(settings, time, NullLogger.Instance), time, queue ?? new HandshakeQueue());
        await host._listeners.StartAsync(CancellationToken.None);
        return host;
    }

    /// <summary>Sends a GET over TLS and returns the response body.</summary>
    public async Task<string> GetAsync(IssuedCertificate? client, TestAuthority trusted)
    {
        using var handler = HandlerOf(client, trusted);
        using var http = new HttpClient(handler);
        return await http.GetStringAsync(new Uri($"https://localhost:{SecurePort}/"));
    }

    /// <summary>Connects as a client that must be rejected, and returns the reason.</summary>
    public async Task<string> ExpectRejectionAsync(IssuedCertificate? client, TestAuthority trusted)
    {
        using var socket = new TcpClient("127.0.0.1", SecurePort); // An HTTP client would retry.
        using var handler = HandlerOf(client, trusted);
        await using var tls = new SslStream(socket.GetStream());
        handler.SslOptions.TargetHost = "localhost";
        try
        {
            await tls.AuthenticateAsClientAsync(handler.SslOptions, CancellationToken.None);
            // With TLS 1.3 the client finishes its handshake before the server verifies it.
            Assert.Equal(0, await tls.ReadAsync(new byte[1]));
        }
        catch (Exception failure) when (failure is IOException or AuthenticationException)
        {
            // The connection was reset instead of closed.
        }

        return await NextRejectionAsync();
    }

    public async Task<string> NextRejectionAsync()
    {
        await Poll.UntilAsync("a connection is refused", () => !Rejections.IsEmpty);
        Assert.True(Rejections.TryDequeue(out var reason));
        return reason;
    }

    public static SocketsHttpHandler HandlerOf(IssuedCertificate? client, TestAuthority trusted)
    {
        var authority = X509Certificate2.CreateFromPem(trusted.Pem);
        var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.Add(authority);
        if (client is not null)
        {
            var chain = new X509Certificate2Collection();
            chain.ImportFromPemFile(client.CertFile);
            chain.RemoveAt(0);
            handler.SslOptions.ClientCertificateContext = SslStreamCertificateContext.Create(
                X509Certificate2.CreateFromPemFile(client.CertFile, client.KeyFile), chain, offline: true);
        }

        return handler;
    }

    /// <summary>Sends raw bytes and reads the response until the connection closes.</summary>
    public static async Task<string> SendAsync(int port, byte[] bytes)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port);
        await client.GetStream().WriteAsync(bytes);
        using var reader = new StreamReader(client.GetStream(), Encoding.Latin1);
        return await reader.ReadToEndAsync();
    }

    public ServerHandshake Begin(bool offersHttp2)
    {
        Interlocked.Increment(ref _handshakes);
        return _tls.Begin(offersHttp2);
    }

    public ValueTask<string?> CheckAsync(X509Certificate2? client, EndPoint? from, CancellationToken cancellationToken) =>
        _tls.CheckAsync(client, from, cancellationToken);

    public void OnRejected(RejectedConnection connection)
    {
        Assert.NotNull(connection.From);
        LastRejected = connection;
        Rejections.Enqueue(connection.Reason);
    }

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        var body = await exchange.ReadBodyAsync(bytesMax: 10 << 20);
        exchange.AddHeader("Content-Type"u8, "text/plain"u8);
        exchange.Write(body.Bytes.IsEmpty
            ? Encoding.UTF8.GetBytes($"{exchange.IsTls} {Names(exchange)}")
            : body.Bytes.Span);
    }

    public ValueTask DisposeAsync() => _listeners.DisposeAsync();

    private static string Names(HttpExchange exchange) =>
        exchange.ClientCommonNames.IsEmpty ? "nobody" : string.Join('/', exchange.ClientCommonNames);

    private static Socket Listen() => ListenSocket.Open(new IPEndPoint(IPAddress.Loopback, port: 0));

    private static int PortOf(Socket socket) => Assert.IsType<IPEndPoint>(socket.LocalEndPoint).Port;

    private sealed class CountingHandler(ConnectionHandler inner, TlsHost host) : ConnectionHandler
    {
        public override Task OnConnectedAsync(ConnectionContext connection)
        {
            connection.ConnectionClosed.Register(() => Interlocked.Increment(ref host._closedConnections));
            var serving = inner.OnConnectedAsync(connection);
            Interlocked.Increment(ref host._connections);
            return serving;
        }
    }
}
