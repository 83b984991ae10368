using System.Globalization;

namespace Netcd.Agent;

/// <summary>Reads a member's <c>/metrics</c>. It needs a connection of its own, since etcd takes plain HTTP/2 for gRPC.</summary>
/// <param name="grpc">Has the settings for TLS and for the socket.</param>
internal sealed class EtcdMetrics(SocketsHttpHandler grpc) : IDisposable
{
    private const string AuthRevision = "etcd_debugging_auth_revision ";

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        SslOptions = grpc.SslOptions,
        ConnectCallback = grpc.ConnectCallback,
        Proxy = grpc.Proxy,
        UseProxy = grpc.UseProxy,
        AllowAutoRedirect = false,
    })
    {
        Timeout = TimeSpan.FromSeconds(5),
        MaxResponseContentBufferSize = 16 * 1024 * 1024,
    };

    /// <summary>Returns null if the port serves only gRPC, or the member has no such series.</summary>
    public async Task<long?> ReadAuthRevisionAsync(Uri member, CancellationToken cancellationToken)
    {
        try
        {
            var lines = (await _http.GetStringAsync(new Uri(member, "/metrics"), cancellationToken)).Split('\n');
            return Array.Find(lines, static line => line.StartsWith(AuthRevision, StringComparison.Ordinal)) is { } series
                && double.TryParse(series.AsSpan(AuthRevision.Length), CultureInfo.InvariantCulture, out var revision)
                    ? (long)revision
                    : null;
        }
        catch (Exception failure) when (failure is HttpRequestException
            || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    public void Dispose() => _http.Dispose();
}
