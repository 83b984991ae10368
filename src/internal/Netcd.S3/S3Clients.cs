using System.Diagnostics.CodeAnalysis;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.SecurityToken;
using Amazon.SSO;
using Amazon.SSOOIDC;

namespace Netcd.S3;

/// <summary>Creates the SDK's client at its first use: finding the region may need the network, and must not delay a start.</summary>
/// <remarks>Thread-safe. <see cref="AwsSettings"/> has the caller's variables. The SDK finds all else in the process's own.</remarks>
internal sealed class S3Clients : IDisposable
{
    /// <summary>More than the SDK's default: a base makes hundreds of requests.</summary>
    private const int RetriesMin = 4;

    private const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;

    /// <summary>The errors with which stores such as Alibaba OSS and Tencent COS refuse a bucket's name in the path.</summary>
    private static readonly string[] PathStyleRefusals =
        ["SecondLevelDomainForbidden", "PathStyleDomainForbidden", "VirtualHostDomainRequired", "InvalidPathAccess"];

    private static readonly Lock SdkGate = new();

    private readonly Lock _gate = new();
    private readonly AwsSettings _settings;
    private readonly string? _endpoint;
    private readonly string? _addressingStyle;
    private readonly S3Http _http;
    private readonly AmazonS3Client?[] _clients = new AmazonS3Client?[2]; // For path style, and for virtual-hosted style.
    private volatile bool _isVirtualHosted;

    public S3Clients(AwsSettings settings)
    {
        _settings = settings;
        _endpoint = Variable("AWS_ENDPOINT_URL_S3") ?? Variable("AWS_ENDPOINT_URL");
        if (_endpoint is not null
            && !(Uri.TryCreate(_endpoint, UriKind.Absolute, out var url) && url is { Scheme: "http" or "https", UserInfo: "" }))
        {
            throw new IOException("AWS_ENDPOINT_URL must be a URL such as https://host:9000, without a user.");
        }

        _addressingStyle = settings.ReadAddressingStyle();
        _isVirtualHosted = _addressingStyle == "virtual";
        _http = new S3Http(settings);
        ConfigureSdk();
    }

    /// <summary>Makes a call, and changes to virtual-hosted style if the server asks for it.</summary>
    /// <remarks>It does not guess: a server that lacks that style would take the first folder for the bucket.</remarks>
    public async Task<T> CallAsync<T>(Func<AmazonS3Client, Task<T>> call)
    {
        var isVirtualHosted = _isVirtualHosted;
        try
        {
            return await call(Get(isVirtualHosted));
        }
        catch (AmazonS3Exception refusal) when (!isVirtualHosted && PathStyleRefusals.Contains(refusal.ErrorCode))
        {
            _isVirtualHosted = true;
            return await call(Get(isVirtualHosted: true));
        }
    }

    public void Dispose()
    {
        Array.ForEach(_clients, static client => client?.Dispose());
        _http.Dispose();
    }

    /// <summary>The SDK creates the clients for roles and SSO itself. They would wait for a stalled response on the thread pool.</summary>
    private static void ConfigureSdk()
    {
        using var scope = SdkGate.EnterScope();
        if (AWSConfigs.HttpClientFactory is null)
        {
            var process = new AwsSettings(static name => Environment.GetEnvironmentVariable(name) ?? "");
            (AWSConfigs.HttpClientFactory, AWSConfigs.AWSRegion) = (new S3Http(process), process.Region);
        }
    }

    private AmazonS3Client Get(bool isVirtualHosted)
    {
        using var scope = _gate.EnterScope();
        return _clients[isVirtualHosted ? 1 : 0] ??= Create(isVirtualHosted);
    }

    /// <remarks>
    /// The SDK loads the clients for roles and SSO by name, so native code must keep them. Its registry for native code is no
    /// substitute: it does not pass on the credentials of a <c>source_profile</c>.
    /// </remarks>
    [DynamicDependency(Constructors, typeof(AmazonSecurityTokenServiceClient))]
    [DynamicDependency(Constructors, typeof(AmazonSecurityTokenServiceConfig))]
    [DynamicDependency(Constructors, typeof(AmazonSSOClient))]
    [DynamicDependency(Constructors, typeof(AmazonSSOConfig))]
    [DynamicDependency(Constructors, typeof(AmazonSSOOIDCClient))]
    [DynamicDependency(Constructors, typeof(AmazonSSOOIDCConfig))]
    private AmazonS3Client Create(bool isVirtualHosted)
    {
        var config = new AmazonS3Config
        {
            HttpClientFactory = _http,
            ForcePathStyle = _addressingStyle == "path" && !isVirtualHosted,
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED, // Every object has its own.
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };
        config.MaxErrorRetry = Math.Max(config.MaxErrorRetry, RetriesMin);
        if ((_endpoint ?? config.ServiceURL ?? _settings.ReadEndpoint()) is { } endpoint)
        {
            // Other servers seldom have a host name for each bucket.
            (config.ServiceURL, config.ForcePathStyle) = (endpoint, !isVirtualHosted);
            config.AuthenticationRegion = _settings.Region
                ?? FallbackRegionFactory.GetRegionEndpoint(includeInstanceMetadata: false)?.SystemName ?? "us-east-1";
        }

        return Variable("AWS_ACCESS_KEY_ID") is not { } id || Variable("AWS_SECRET_ACCESS_KEY") is not { } secret ? new(config)
            : Variable("AWS_SESSION_TOKEN") is { } token ? new(id, secret, token, config)
            : new(id, secret, config);
    }

    private string? Variable(string name) => _settings.Variable(name);
}
