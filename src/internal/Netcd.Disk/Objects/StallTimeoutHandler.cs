using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.SharedSource;

namespace Netcd.Disk.Objects;

/// <summary>Ends a request that makes no progress, and lets a slow one take any time. It reads the whole response.</summary>
/// <remarks>An SDK's own timeout is for a whole request. It retries after the <see cref="IOException"/> of this one.</remarks>
public sealed class StallTimeoutHandler(HttpMessageHandler inner, TimeProvider time) : DelegatingHandler(inner)
{
    private const int PieceBytes = 64 * 1024;

    /// <summary>The socket's buffer hides the progress of an upload, so a larger one may stall for longer.</summary>
    private const double BufferedBytesPerSecond = 128 * 1024;

    /// <summary>Short, so that a retry still meets the backup's ten seconds.</summary>
    private static readonly TimeSpan StallTimeMin = TimeSpan.FromSeconds(5);

    /// <summary>Creates the client that a cloud's SDK sends its requests with.</summary>
    /// <param name="authorities">The CAs to trust; null for the system's.</param>
    public static HttpClient CreateClient(X509Certificate2Collection? authorities = null)
    {
        var policy = new X509ChainPolicy
        {
            DisableCertificateDownloads = true,
            RevocationMode = X509RevocationMode.NoCheck,
            TrustMode = authorities is null ? X509ChainTrustMode.System : X509ChainTrustMode.CustomRootTrust,
        };
        policy.CustomTrustStore.AddRange(authorities ?? []);
        var sockets = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            SslOptions = { CertificateChainPolicy = policy },
            ConnectCallback = static async (context, token) =>
                new NetworkStream(await TcpConnector.ConnectAsync(context.DnsEndPoint, HostAddresses.FindAsync, token), ownsSocket: true),
        };
        return new HttpClient(new StallTimeoutHandler(sockets, TimeProvider.System)) { Timeout = Timeout.InfiniteTimeSpan };
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var limit = StallTimeMin + TimeSpan.FromSeconds((request.Content?.Headers.ContentLength ?? 0) / BufferedBytesPerSecond);
        using var stalled = new CancellationTokenSource(limit, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stalled.Token, cancellationToken);
        HttpResponseMessage? response = null;
        try
        {
            request.Content = request.Content is { } body ? new WatchedContent(body, OnProgress, linked.Token) : null;
            response = await base.SendAsync(request, linked.Token);
            OnProgress();
            response.Content = new WatchedContent(response.Content, OnProgress, linked.Token);
            await response.Content.LoadIntoBufferAsync(IObjectStore.ObjectBytesMax, linked.Token);
            response.Content.Headers.ContentLength = (await response.Content.ReadAsStreamAsync(linked.Token)).Length;
            return response;
        }
        catch (Exception failure) when (failure is OperationCanceledException or HttpRequestException or IOException)
        {
            response?.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException(stalled.IsCancellationRequested ? "no response in time" : failure.GetBaseException().Message, failure);
        }

        void OnProgress() => stalled.CancelAfter(limit);
    }

    private sealed class WatchedContent : HttpContent
    {
        private readonly HttpContent _content;
        private readonly Action _onProgress;
        private readonly CancellationToken _cancellationToken;

        public WatchedContent(HttpContent content, Action onProgress, CancellationToken cancellationToken)
        {
            (_content, _onProgress, _cancellationToken) = (content, onProgress, cancellationToken);
            foreach (var (name, values) in content.Headers.NonValidated)
            {
                Headers.TryAddWithoutValidation(name, values);
            }
        }

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            var source = await _content.ReadAsStreamAsync(_cancellationToken);
            var piece = new byte[Math.Clamp(_content.Headers.ContentLength ?? PieceBytes, 1, PieceBytes)];
            while (await source.ReadAsync(piece, _cancellationToken) is > 0 and var count)
            {
                await stream.WriteAsync(piece.AsMemory(0, count), _cancellationToken);
                _onProgress();
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = _content.Headers.ContentLength ?? -1;
            return length >= 0;
        }

        protected override void Dispose(bool disposing)
        {
            _content.Dispose();
            base.Dispose(disposing);
        }
    }
}
