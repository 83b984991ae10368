using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Tls;

/// <summary>Common clients over HTTPS, on a server that also serves HTTP.</summary>
public sealed class TlsClientTests : IAsyncLifetime
{
    private readonly CertificateFolder _tls = new();
    private readonly int _port = FreePorts.Take();
    private ServerProcess? _server;

    private ServerProcess Server => _server ?? throw new InvalidOperationException("It was never started.");

    private string Url => $"https://127.0.0.1:{_port}";

    public async ValueTask InitializeAsync()
    {
        var own = _tls.Authority.Issue("server");
        _server = await ServerProcess.StartAsync(TestServers.Netcd, new ServerOptions
        {
            DataDir = _tls.Child("data"),
            SecureClientPort = _port,
            Extra =
            [
                "--cert-file", own.CertFile, "--key-file", own.KeyFile, "--trusted-ca-file", _tls.Authority.File,
                "--client-cert-auth",
            ],
        });
    }

    public ValueTask DisposeAsync()
    {
        _server?.Dispose();
        _tls.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Curl_writes_and_reads_with_either_version_of_TLS()
    {
        foreach (var version in new[] { "1.2", "1.3" })
        {
            var put = await CurlAsync(["--tls-max", version, $"{Url}/v2/keys/a", "-XPUT", "-d", $"value={version}"]);
            Assert.True(put.Status == 0, put.Errors + Server.Log);
            Assert.Contains($"\"value\":\"{version}\"", (await CurlAsync([$"{Url}/v2/keys/a"])).Output, StringComparison.Ordinal);
        }

        Assert.Equal(200, (await Server.GetAsync("/v2/keys/a")).Status);
    }

    [Fact]
    public async Task Curl_without_a_certificate_or_without_the_CA_fails_and_the_log_says_why()
    {
        var withoutCertificate = await ChildProcess.RunAsync(
            Installed.Find("curl"), ["-sS", "--cacert", _tls.Authority.File, $"{Url}/version"], new Dictionary<string, string>());
        var withoutCa = await ChildProcess.RunAsync(
            Installed.Find("curl"), ["-sS", $"{Url}/version"], new Dictionary<string, string>());

        Assert.NotEqual(0, withoutCertificate.Status);
        Assert.NotEqual(0, withoutCa.Status);
        await Poll.UntilAsync("both are told", () => HasLogged("tls: client didn't provide a certificate")
            && HasLogged("remote error: tls: unknown certificate authority"));
    }

    [Fact]
    public async Task Etcdctl_writes_reads_and_lists()
    {
        string[] flags = ["--ca-file", _tls.Authority.File, "--cert-file", _tls.Good.CertFile, "--key-file", _tls.Good.KeyFile];

        var set = await new EtcdctlRunner(Url).RunAsync([.. flags, "set", "/x", "y"]);
        var list = await new EtcdctlRunner(Url).RunAsync([.. flags, "ls", "/"]);

        Assert.Equal((0, "y\n"), (set.Status, set.Output));
        Assert.Equal((0, "/x\n"), (list.Status, list.Output));
    }

    [Fact]
    public async Task A_dotnet_client_watches_and_writes()
    {
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        handler.SslOptions.CertificateChainPolicy.CustomTrustStore.Add(X509Certificate2.CreateFromPem(_tls.Authority.Pem));
        handler.SslOptions.ClientCertificateContext = SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPemFile(_tls.Good.CertFile, _tls.Good.KeyFile), additionalCertificates: null, offline: true);
        using var http = new HttpClient(handler);

        // Watch from an index at or before the write, so that it does not matter which request arrives first.
        var watch = http.GetStringAsync(new Uri($"{Url}/v2/keys/w?wait=true&waitIndex=1"));
        using var form = new FormUrlEncodedContent([new("value", "1")]);
        using var put = await http.PutAsync(new Uri($"{Url}/v2/keys/w"), form);

        Assert.Equal(System.Net.HttpStatusCode.Created, put.StatusCode);
        Assert.Contains("\"value\":\"1\"", await watch, StringComparison.Ordinal);
    }

    private bool HasLogged(string reason) => Server.Log.Contains($"(error \"{reason}\"", StringComparison.Ordinal);

    private Task<ChildProcess.ExitResult> CurlAsync(string[] arguments) => ChildProcess.RunAsync(
        Installed.Find("curl"),
        ["-sS", "--cacert", _tls.Authority.File, "--cert", _tls.Good.CertFile, "--key", _tls.Good.KeyFile, .. arguments],
        new Dictionary<string, string>());
}
