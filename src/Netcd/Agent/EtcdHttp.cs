using System.Globalization;
using System.Text.Json;

namespace Netcd.Agent;

/// <summary>Reads a member's metrics and v2 keys. It needs a connection of its own, since etcd takes plain HTTP/2 for gRPC.</summary>
/// <param name="grpc">Has the settings for TLS and for the socket.</param>
internal sealed class EtcdHttp(SocketsHttpHandler grpc) : IDisposable
{
    private const string AuthRevision = "etcd_debugging_auth_revision ";

    /// <summary>How many v2 directories are searched for a key.</summary>
    private const int DirectoriesMax = 64;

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

    /// <summary>Searches one directory at a time, since a recursive listing would cost etcd a copy of all keys.</summary>
    /// <returns>Null if the port does not respond to HTTP. Empty directories, and keys that it may not read, are no keys.</returns>
    public async Task<bool?> HasV2KeysAsync(Uri member, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(_http.Timeout);
        var directories = new Stack<string>(["/"]);
        try
        {
            for (var count = 0; count < DirectoriesMax && directories.TryPop(out var directory); count++)
            {
                foreach (var (key, isDirectory) in await ListV2Async(member, directory, timeout.Token))
                {
                    if (!isDirectory)
                    {
                        return true;
                    }

                    directories.Push(key);
                }
            }

            return false;
        }
        catch (HttpRequestException failure) when (failure.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            return true; // The listing of one directory has many megabytes.
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException or InvalidOperationException
            || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<List<(string Key, bool IsDirectory)>> ListV2Async(Uri member, string directory, CancellationToken cancellationToken)
    {
        var path = string.Join('/', directory.Split('/').Select(Uri.EscapeDataString));
        using var response = await _http.GetAsync(new Uri(member, $"/v2/keys{path}"), cancellationToken);

        // With --experimental-enable-v2v3, the keys are in the v3 store, and thus in the backup. Only that reports the term 0.
        if (!response.IsSuccessStatusCode || (response.Headers.TryGetValues("X-Raft-Term", out var terms) && terms.Contains("0")))
        {
            return [];
        }

        using var listing = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken));
        return listing.RootElement.TryGetProperty("node", out var node) && node.TryGetProperty("nodes", out var nodes)
            ? [.. nodes.EnumerateArray().Select(static child => (KeyOf(child), child.TryGetProperty("dir", out _)))]
            : [];

        static string KeyOf(JsonElement node) => node.TryGetProperty("key", out var key) ? $"{key}" : "";
    }
}
