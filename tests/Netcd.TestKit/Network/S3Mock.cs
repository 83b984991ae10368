using System.Collections.Specialized;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Network;

/// <summary>One versioned bucket on the loopback, with short pages. Two of five faulty requests fail, one after its effect.</summary>
public sealed class S3Mock : IDisposable
{
    public const string Bucket = "backups";
    public const string KeyId = "test-key";

    private const int PageKeys = 3;

    private readonly HttpListener _listener = new();
    private readonly SortedDictionary<string, byte[]> _objects = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _requests = [];
    private readonly List<(string Key, byte[]? Content)> _versions = []; // Without content, a delete marker.

    public S3Mock()
    {
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true"); // The SDK in this process reads it there.
        _listener.Prefixes.Add($"{Url}/");
        _listener.Start();
        new Thread(Serve) { IsBackground = true }.Start();
    }

    public string Url { get; } = $"http://127.0.0.1:{FreePorts.Take()}";

    /// <summary>The HTTP methods that are faulty.</summary>
    public string[] FaultyMethods { get; init; } = [];

    /// <summary>Whether every request gets <c>SlowDown</c>.</summary>
    public bool IsBusy { get; set; }

    /// <summary>The element with the ID of a listed version. Google's is <c>Generation</c>.</summary>
    public string VersionTag { get; set; } = "VersionId";

    /// <summary>Gets each request, and whether its object exists. It may return the error to respond with.</summary>
    public Func<HttpListenerRequest, bool, (int Status, string Code)?>? Refuse { get; set; }

    /// <summary>Gets the key of each object before it is read.</summary>
    public Action<string>? BeforeRead { get; set; }

    /// <summary>The bucket's region. A request that is signed for another is redirected.</summary>
    public string Region { get; init; } = "us-east-1";

    /// <summary>The session token of the last request.</summary>
    public string? LastToken { get; private set; }

    /// <summary>Variables that lead a client here, and nowhere else.</summary>
    public Dictionary<string, string> Variables => new()
    {
        ["AWS_ENDPOINT_URL"] = Url,
        ["AWS_ENDPOINT_URL_S3"] = Url,
        ["AWS_REGION"] = Region,
        ["AWS_ACCESS_KEY_ID"] = KeyId,
        ["AWS_SECRET_ACCESS_KEY"] = "test-secret",
        ["AWS_EC2_METADATA_DISABLED"] = "true",
        ["NO_PROXY"] = "127.0.0.1",
        ["no_proxy"] = "127.0.0.1",
    };

    public void Dispose() => _listener.Close();

    private void Serve()
    {
        while (_listener.IsListening)
        {
            try
            {
                var context = _listener.GetContext();
                var (status, body) = Handle(context.Request);
                context.Response.StatusCode = status;
                context.Response.Headers["x-amz-bucket-region"] = Region;
                context.Response.Close(body, willBlock: true);
            }
            catch (Exception ended) when (ended is HttpListenerException or IOException or InvalidOperationException)
            {
                // The client has left, or the test has ended.
            }
        }
    }

    private (int Status, byte[] Body) Handle(HttpListenerRequest request)
    {
        using var content = new MemoryStream();
        request.InputStream.CopyTo(content);
        var (path, authorization) = (Uri.UnescapeDataString(request.Url!.AbsolutePath), request.Headers["Authorization"] ?? "");
        if (RoleIssuerMock.Handle(request, Encoding.UTF8.GetString(content.ToArray())) is { } issued)
        {
            return issued;
        }

        // Counted by target, so that the requests of other threads cannot make every retry of one fail.
        var target = $"{request.HttpMethod} {request.RawUrl}";
        var isFaulty = FaultyMethods.Contains(request.HttpMethod);
        var turn = isFaulty ? (_requests[target] = _requests.GetValueOrDefault(target, _requests.Count) + 1) % 5 : 0;
        LastToken = request.Headers["x-amz-security-token"];
        var response = !authorization.Contains($"Credential={KeyId}/", StringComparison.Ordinal) ? Error(403, "InvalidAccessKeyId")
            : !authorization.Contains($"/{Region}/s3/", StringComparison.Ordinal) ? Error(301, "PermanentRedirect")
            : path.Split('/')[1] != Bucket ? Error(404, "NoSuchBucket")
            : turn == 1 || IsBusy ? Error(503, "SlowDown")
            : Execute(request, path[(Bucket.Length + 1)..].TrimStart('/'), content.ToArray());
        return turn == 3 ? Error(500, "InternalError") : response;
    }

    private (int Status, byte[] Body) Execute(HttpListenerRequest request, string key, byte[] content)
    {
        if (Refuse?.Invoke(request, _objects.ContainsKey(key)) is var (status, code))
        {
            return Error(status, code);
        }

        switch (request.HttpMethod)
        {
            case "PUT" when request.Headers["Content-MD5"] != ChecksumOf(content):
                return Error(400, "InvalidRequest"); // As with Object Lock.
            case "PUT" when request.Headers["If-None-Match"] == "*" && _objects.ContainsKey(key):
                return Error(412, "PreconditionFailed");
            case "PUT":
                _objects[key] = content;
                _versions.Add((key, content));
                return (200, []);
            case "DELETE":
                _objects.Remove(key);
                _versions.Add((key, null));
                return (204, []);
            case "GET" when request.QueryString["versionId"] is { } version:
                return (200, _versions[int.Parse(version, CultureInfo.InvariantCulture)].Content ?? []);
            case "GET" when request.RawUrl!.Split('?', '&').Any(static part => part is "versions" or "versions="):
                return (200, Encoding.UTF8.GetBytes(ListVersions(request.QueryString)));
            case "GET" when key.Length > 0:
                BeforeRead?.Invoke(key);
                return _objects.TryGetValue(key, out var found) ? (200, found) : Error(404, "NoSuchKey");
            default:
                var query = request.QueryString;
                var after = query["continuation-token"]?["+/=".Length..] ?? query["start-after"];
                var keys = _objects.Keys.Where(name => name.StartsWith(query["prefix"] ?? "", StringComparison.Ordinal)
                    && string.CompareOrdinal(name, after) > 0).Select(WebUtility.HtmlEncode).ToList();
                return (200, Encoding.UTF8.GetBytes(
                    $"<ListBucketResult><KeyCount>{Math.Min(keys.Count, PageKeys)}</KeyCount>"
                    + string.Concat(keys.Take(PageKeys).Select(static name => $"<Contents><Key>{name}</Key></Contents>"))
                    + (keys.Count > PageKeys
                        ? $"<IsTruncated>true</IsTruncated><NextContinuationToken>+/={keys[PageKeys - 1]}</NextContinuationToken>"
                        : "<IsTruncated>false</IsTruncated>")
                    + "</ListBucketResult>"));
        }
    }

    private string ListVersions(NameValueCollection query)
    {
        var before = int.Parse(query["version-id-marker"] ?? "0", CultureInfo.InvariantCulture);
        var found = _versions
            .Select(static (version, id) => (version.Key, Id: id, Kind: version.Content is null ? "DeleteMarker" : "Version"))
            .Where(version => version.Key.StartsWith(query["prefix"] ?? "", StringComparison.Ordinal)
                && string.CompareOrdinal(version.Key, query["key-marker"]) is var order
                && (order > 0 || (order == 0 && version.Id < before)))
            .OrderBy(static version => version.Key, StringComparer.Ordinal).ThenByDescending(static version => version.Id).ToList();
        return "<ListVersionsResult>"
            + string.Concat(found.Take(PageKeys)
                .Select(one => $"<{one.Kind}><Key>{one.Key}</Key><{VersionTag}>{one.Id}</{VersionTag}></{one.Kind}>"))
            + (found.Count > PageKeys
                ? $"<IsTruncated>true</IsTruncated><NextKeyMarker>{found[PageKeys - 1].Key}</NextKeyMarker>"
                    + $"<NextVersionIdMarker>{found[PageKeys - 1].Id}</NextVersionIdMarker>"
                : "<IsTruncated>false</IsTruncated>")
            + "</ListVersionsResult>";
    }

    private static string ChecksumOf(byte[] content) =>
        Convert.ToBase64String(CryptographicOperations.HashData(HashAlgorithmName.MD5, content));

    private static (int Status, byte[] Body) Error(int status, string code) =>
        (status, Encoding.UTF8.GetBytes($"<Error><Code>{code}</Code></Error>"));
}
