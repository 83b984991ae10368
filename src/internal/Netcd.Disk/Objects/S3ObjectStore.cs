using System.Net;
using System.Text;

namespace Netcd.Disk.Objects;

/// <summary>Keeps objects in a bucket of S3, or of a server with its API (decision 60).</summary>
internal sealed class S3ObjectStore : IObjectStore
{
    private const int AttemptsMax = 5;
    private const double BytesPerSecondMin = 128 * 1024;

    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DownloadTimeout = TimeSpan.FromSeconds(60);

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        ConnectTimeout = ResponseTimeout,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    })
    {
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseContentBufferSize = IObjectStore.ObjectBytesMax,
    };

    private readonly string _bucket;
    private readonly string _prefix;
    private readonly Uri? _endpoint;
    private readonly AwsCredentialChain _credentials;
    private volatile string _region;

    /// <param name="bucket">The bucket.</param>
    /// <param name="prefix">What precedes each name: empty, or up to a slash.</param>
    /// <param name="settings">The endpoint, region and credentials.</param>
    public S3ObjectStore(string bucket, string prefix, AwsSettings settings)
    {
        (_bucket, _prefix, _endpoint, _region) = (bucket, prefix, settings.EndpointOf("S3"), settings.Region);
        _credentials = IsRegion(_region) ? new AwsCredentialChain(settings) : throw new IOException("AWS_REGION is no region.");
    }

    public static Uri AmazonUrl(string host, string region) =>
        new($"https://{host}.{region}.amazonaws.com{(region.StartsWith("cn-", StringComparison.Ordinal) ? ".cn" : "")}");

    public bool TryCreate(string name, ReadOnlyMemory<byte> content) =>
        Send(HttpMethod.Put, _prefix + name, query: "", content) is not null;

    public byte[]? Read(string name) => Send(HttpMethod.Get, _prefix + name, query: "", body: default);

    public IReadOnlyList<string> List(string folder, string after)
    {
        var names = new List<string>();
        var query = $"list-type=2&prefix={Uri.EscapeDataString(_prefix + folder)}"
            + (after.Length > 0 ? $"&start-after={Uri.EscapeDataString(_prefix + after)}" : "");
        for (var page = ""; page is not null;)
        {
            var xml = Encoding.UTF8.GetString(Send(HttpMethod.Get, key: "", page + query, body: default) ?? []);
            names.AddRange(XmlText.FindAll(xml, "Key")
                .Where(key => key.StartsWith(_prefix + folder, StringComparison.Ordinal)).Select(key => key[_prefix.Length..]));
            var next = XmlText.Find(xml, "NextContinuationToken") is { Length: > 0 } token
                ? $"continuation-token={Uri.EscapeDataString(token)}&"
                : page;
            page = XmlText.Find(xml, "IsTruncated") switch
            {
                "false" => null,
                "true" when next != page => next,
                _ => throw new IOException($"The server of s3://{_bucket} has sent no complete listing. Check AWS_ENDPOINT_URL."),
            };
        }

        names.Sort(StringComparer.Ordinal);
        return names;
    }

    public void Delete(string name) => Send(HttpMethod.Delete, _prefix + name, query: "", body: default);

    public void Dispose()
    {
        _http.Dispose();
        _credentials.Dispose();
    }

    private static bool IsRegion(string text) => text.Length > 0 && text.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');

    /// <summary>Sends a request until it succeeds. Returns null if the object to read is missing, or the one to create exists.</summary>
    private byte[]? Send(HttpMethod method, string key, string query, ReadOnlyMemory<byte> body)
    {
        for (var attempt = 1; ; attempt++)
        {
            string problem;
            var isTransient = true;
            try
            {
                var (status, content, region) = SendOnce(method, key, query, body);
                if ((int)status is >= 200 and < 300)
                {
                    return content;
                }

                var xml = Encoding.UTF8.GetString(content);
                var code = XmlText.Find(xml, "Code");
                if (status == HttpStatusCode.PreconditionFailed || code == "NoSuchKey")
                {
                    return null;
                }

                problem = $"{(int)status} {code} {XmlText.Find(xml, "Message")}".TrimEnd();
                region ??= XmlText.Find(xml, "Region");
                var hasMoved = region is not null && region != _region && IsRegion(region);
                _region = hasMoved ? region! : _region; // Checked just above.
                isTransient = hasMoved || (int)status is >= 500 or 408 or 409 or 429 || code == "RequestTimeout";
            }
            catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
            {
                problem = failure is HttpRequestException ? failure.GetBaseException().Message : "no response in time";
            }

            if (!isTransient || attempt == AttemptsMax)
            {
                throw new IOException($"{method} s3://{_bucket}/{key} failed: {problem}");
            }

            Thread.Sleep(FirstRetryDelay * (1 << (attempt - 1)) * (0.5 + Random.Shared.NextDouble()));
        }
    }

    private (HttpStatusCode Status, byte[] Content, string? Region) SendOnce(
        HttpMethod method, string key, string query, ReadOnlyMemory<byte> body)
    {
        // Amazon's certificate covers no bucket with a dot, and other servers seldom have a host name for each bucket.
        var region = _region;
        var root = _endpoint is null && _bucket.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-')
            ? AmazonUrl($"{_bucket}.s3", region).AbsoluteUri
            : $"{(_endpoint ?? AmazonUrl("s3", region)).AbsoluteUri.TrimEnd('/')}/{_bucket}{(key.Length > 0 ? "/" : "")}";
        var path = string.Join('/', key.Split('/').Select(Uri.EscapeDataString));
        using var request = new HttpRequestMessage(method, root + path + (query.Length > 0 ? $"?{query}" : ""));
        if (method == HttpMethod.Put)
        {
            request.Content = new ReadOnlyMemoryContent(body);
            request.Headers.TryAddWithoutValidation("If-None-Match", "*");
        }

        _credentials.Get().Sign(request, body.Span, region, DateTimeOffset.UtcNow);
        using var timeout = new CancellationTokenSource(method == HttpMethod.Get && key.Length > 0
            ? DownloadTimeout
            : ResponseTimeout + TimeSpan.FromSeconds(body.Length / BytesPerSecondMin));
        using var response = _http.Send(request, timeout.Token);
        using var stream = response.Content.ReadAsStream();
        var content = GC.AllocateUninitializedArray<byte>((int)stream.Length);
        stream.ReadExactly(content);
        return (response.StatusCode, content, response.Headers.TryGetValues("x-amz-bucket-region", out var all) ? all.First() : null);
    }
}
