using System.Diagnostics;
using System.Text.Json;

namespace Netcd.Disk.Objects;

/// <summary>Finds credentials where AWS's tools do: variables, web identity, profile, container, instance. Thread-safe.</summary>
internal sealed class AwsCredentialChain(AwsSettings settings) : IDisposable
{
    private const int ResponseBytesMax = 1024 * 1024;

    /// <summary>AWS offers new credentials of a role at least five minutes before the old ones expire.</summary>
    private static readonly TimeSpan CacheTime = TimeSpan.FromMinutes(4);

    private static readonly TimeSpan LocalTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The agents of a container or an instance are never behind a proxy.</summary>
    private readonly HttpClient _local = new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false })
    {
        Timeout = LocalTimeout,
        MaxResponseContentBufferSize = ResponseBytesMax,
    };

    private readonly HttpClient _remote = new(new SocketsHttpHandler { AllowAutoRedirect = false })
    {
        Timeout = 5 * LocalTimeout,
        MaxResponseContentBufferSize = ResponseBytesMax,
    };

    private readonly Lock _gate = new();
    private (AwsCredentials Credentials, long ReadAt)? _cached;

    /// <exception cref="IOException">There are none, or their source has failed.</exception>
    public AwsCredentials Get()
    {
        using var scope = _gate.EnterScope();
        if (_cached is not { } cached || Stopwatch.GetElapsedTime(cached.ReadAt) >= CacheTime)
        {
            var found = FromKeys(static key => key.ToUpperInvariant(), settings.Variable) ?? FromWebIdentity()
                ?? FromKeys(static key => key, settings.ReadProfile) ?? FromContainer() ?? FromInstance()
                ?? throw new IOException(
                    "There are no credentials for S3. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE.");
            _cached = cached = (found, Stopwatch.GetTimestamp());
        }

        return cached.Credentials;
    }

    public void Dispose()
    {
        _local.Dispose();
        _remote.Dispose();
    }

    private static AwsCredentials? FromKeys(Func<string, string> nameOf, Func<string, string?> read) =>
        read(nameOf("aws_access_key_id")) is { } id && read(nameOf("aws_secret_access_key")) is { } secret
            ? new AwsCredentials(id, secret, read(nameOf("aws_session_token")))
            : null;

    private AwsCredentials? FromWebIdentity()
    {
        if (settings.Variable("AWS_WEB_IDENTITY_TOKEN_FILE") is not { } file || settings.Variable("AWS_ROLE_ARN") is not { } role)
        {
            return null;
        }

        var url = settings.EndpointOf("STS") ?? S3ObjectStore.AmazonUrl("sts", settings.Region);
        using var form = new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["Action"] = "AssumeRoleWithWebIdentity",
            ["Version"] = "2011-06-15",
            ["RoleArn"] = role,
            ["RoleSessionName"] = settings.Variable("AWS_ROLE_SESSION_NAME") ?? "netcd",
            ["WebIdentityToken"] = AwsSettings.ReadText(file),
        });
        var xml = Fetch(_remote, HttpMethod.Post, url, header: null, form);
        return Parse(url, name => XmlText.Find(xml, name == "Token" ? "SessionToken" : name));
    }

    private AwsCredentials? FromContainer()
    {
        const string FullUri = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
        var text = settings.Variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") is { } path
            ? $"http://169.254.170.2/{path.TrimStart('/')}"
            : settings.Variable(FullUri);
        if (text is null)
        {
            return null;
        }

        var url = AwsSettings.ParseUrl(text, FullUri);
        if (url is { Scheme: "http", IsLoopback: false, Host: not ("169.254.170.2" or "169.254.170.23" or "[fd00:ec2::23]") })
        {
            throw new IOException($"{FullUri} must use https, unless it is the loopback or the agent of ECS or EKS.");
        }

        var token = settings.Variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE") is { } file
            ? AwsSettings.ReadText(file)
            : settings.Variable("AWS_CONTAINER_AUTHORIZATION_TOKEN");
        return FetchJson(url, token is null ? null : ("Authorization", token));
    }

    private AwsCredentials? FromInstance()
    {
        const string Endpoint = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
        if (string.Equals(settings.Variable("AWS_EC2_METADATA_DISABLED"), "true", StringComparison.OrdinalIgnoreCase))
        {
            return null;
        }

        var root = AwsSettings.ParseUrl(settings.Variable(Endpoint) ?? "http://169.254.169.254", Endpoint);
        try
        {
            var lifetime = ("X-aws-ec2-metadata-token-ttl-seconds", "60");
            var token = ("X-aws-ec2-metadata-token", Fetch(_local, HttpMethod.Put, new Uri(root, "/latest/api/token"), lifetime));
            var roles = new Uri(root, "/latest/meta-data/iam/security-credentials/");
            return FetchJson(new Uri(roles, Uri.EscapeDataString(Fetch(_local, HttpMethod.Get, roles, token).Split('\n')[0])), token);
        }
        catch (IOException)
        {
            return null; // Most machines are no instances.
        }
    }

    private AwsCredentials FetchJson(Uri url, (string, string)? header)
    {
        try
        {
            using var json = JsonDocument.Parse(Fetch(_local, HttpMethod.Get, url, header));
            return Parse(url, name => json.RootElement.TryGetProperty(name, out var value) ? value.GetString() : null);
        }
        catch (Exception malformed) when (malformed is JsonException or InvalidOperationException)
        {
            return Parse(url, static _ => null);
        }
    }

    private static AwsCredentials Parse(Uri source, Func<string, string?> read) =>
        read("AccessKeyId") is { } id && read("SecretAccessKey") is { } secret
            ? new AwsCredentials(id, secret, read("Token"))
            : throw new IOException($"The response of {source.Authority} has no credentials.");

    private static string Fetch(HttpClient http, HttpMethod method, Uri url, (string, string)? header, HttpContent? content = null)
    {
        using var request = new HttpRequestMessage(method, url) { Content = content };
        if (header is var (name, value))
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        try
        {
            using var response = http.Send(request);
            using var reader = new StreamReader(response.Content.ReadAsStream());
            var text = reader.ReadToEnd().Trim();
            return response.IsSuccessStatusCode
                ? text
                : throw new IOException($"{url.Authority} gives no credentials: {(int)response.StatusCode} {XmlText.Find(text, "Code")}");
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            throw new IOException($"{url.Authority} gives no credentials: {failure.Message}", failure);
        }
    }
}
