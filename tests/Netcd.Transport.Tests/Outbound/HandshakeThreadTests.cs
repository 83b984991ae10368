using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Reflection;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Http.Accepting;
using Netcd.TestKit.Certificates;
using Netcd.Transport.Outbound;

namespace Netcd.Transport.Tests.Outbound;

/// <summary>Turns inline completions on for the whole process, as the executable does, and so runs beside no other test.</summary>
[Collection(nameof(HandshakeThreadTests))]
[CollectionDefinition(nameof(HandshakeThreadTests), DisableParallelization = true)]
public sealed class HandshakeThreadTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public HandshakeThreadTests() => SocketThreads.Enable(NullLogger.Instance);

    public void Dispose()
    {
        // The executable never turns them off again, so there is no method for it.
        typeof(SocketThreads).GetField("_logger", BindingFlags.NonPublic | BindingFlags.Static)!.SetValue(obj: null, value: null);
        _tls.Dispose();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(64)] // The pool's queue is never empty.
    public async Task A_peers_handshake_runs_on_the_pool_and_its_stream_on_a_socket_thread(int busyClients)
    {
        using var clients = new BusyClients(busyClients);
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        var peerTls = new FixedPeerTls(_tls.Authority, _tls.Good);
        using var http = new PeerHttp(Timeout.InfiniteTimeSpan, TimeProvider.System, peerTls) { CompletesInline = true };
        using var request = new HttpRequestMessage(HttpMethod.Get, $"https://{listener.LocalEndpoint}/");
        var sending = Task.Run(() => http.SendAsync(request, CancellationToken.None));

        using var accepted = await listener.AcceptTcpClientAsync();
        using var certificate = X509Certificate2.CreateFromPemFile(_tls.Good.CertFile, _tls.Good.KeyFile);
        await using var server = new SslStream(accepted.GetStream());
        await server.AuthenticateAsServerAsync(certificate);
        await server.ReadExactlyAsync(new byte[1]);
        await server.WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\n"u8.ToArray());
        using var response = await sending;
        var hasReadOnPool = ReadsOnPoolAsync(await response.Content.ReadAsStreamAsync());
        await server.WriteAsync(new byte[1]);

        Assert.Equal((true, false), (peerTls.HasVerifiedOnPool, await hasReadOnPool));
    }

    private static async Task<bool> ReadsOnPoolAsync(Stream body)
    {
        await body.ReadExactlyAsync(new byte[1]).ConfigureAwait(false);
        return Thread.CurrentThread.IsThreadPoolThread;
    }

    /// <summary>Work items that compute, and then queue themselves again, as the requests of many clients do.</summary>
    private sealed class BusyClients : IThreadPoolWorkItem, IDisposable
    {
        private volatile bool _isStopped;

        public BusyClients(int count)
        {
            for (var client = 0; client < count; client++)
            {
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            }
        }

        public void Execute()
        {
            Thread.SpinWait(10_000);
            if (!_isStopped)
            {
                ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
            }
        }

        public void Dispose() => _isStopped = true;
    }
}
