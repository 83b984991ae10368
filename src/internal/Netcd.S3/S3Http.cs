using Amazon.Runtime;
using Netcd.Disk.Objects;

namespace Netcd.S3;

/// <summary>Gives the SDK an HTTP client that ends stalled requests, and returns whole responses. Thread-safe.</summary>
internal sealed class S3Http(AwsSettings settings) : HttpClientFactory, IDisposable
{
    private readonly HttpClient _http = StallTimeoutHandler.CreateClient(settings.ReadAuthorities());

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => _http;

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

    public void Dispose() => _http.Dispose();
}
