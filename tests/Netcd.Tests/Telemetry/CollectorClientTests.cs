using System.Net;
using System.Security.Cryptography.X509Certificates;
using Netcd.Telemetry;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.Tests.Tls;
using OpenTelemetry.Exporter;

namespace Netcd.Tests.Telemetry;

public sealed class CollectorClientTests : IDisposable
{
    private readonly CertificateFolder _certificates = new();

    public void Dispose() => _certificates.Dispose();

    [Fact]
    public async Task A_signal_has_its_own_timeout_compression_and_CA_which_may_be_DER()
    {
        var der = _certificates.Child("ca.der");
        await File.WriteAllBytesAsync(der, X509Certificate2.CreateFromPem(_certificates.Authority.Pem).RawData);
        await using var collector = await TlsHost.StartAsync(
            TestSettings.FromFlags("--cert-file", _certificates.Good.CertFile, "--key-file", _certificates.Good.KeyFile).ClientTls);

        // No other test reads the variables of this signal.
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_TESTS_CERTIFICATE", der);
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_TESTS_TIMEOUT", "90000");
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_TESTS_COMPRESSION", "gzip");
        var options = CollectorOptions.For("tests", given: null);
        using var client = options.HttpClientFactory();

        Assert.Equal((90, OtlpExportCompression.GZip), (client.Timeout.TotalSeconds, options.Compression));
        Assert.Equal("True nobody", await client.GetStringAsync(new Uri($"https://127.0.0.1:{collector.SecurePort}/")));
    }

    [Theory]
    [InlineData("localhost", "ca", true, true)]
    [InlineData("localhost", "ca", false, false)]
    [InlineData("localhost", "stranger", true, false)]
    [InlineData("localhost", null, true, false)]
    [InlineData("other.localhost", "ca", true, false)] // Not a name of the certificate.
    public async Task The_client_uses_the_given_resolver_and_the_TLS_files(string host, string? authority, bool hasOwn, bool connects)
    {
        var (server, own) = (_certificates.Authority.Issue("server"), _certificates.Good);
        await using var collector = await TlsHost.StartAsync(TestSettings.FromFlags(
            "--cert-file", server.CertFile, "--key-file", server.KeyFile, "--trusted-ca-file", _certificates.Authority.File,
            "--client-cert-auth").ClientTls);
        var trusted = authority == "ca" ? _certificates.Authority : _certificates.UntrustedAuthority;
        var variables = new Dictionary<string, string?>
        {
            ["CERTIFICATE"] = authority is null ? null : trusted.File,
            ["CLIENT_CERTIFICATE"] = hasOwn ? own.CertFile : null,
            ["CLIENT_KEY"] = hasOwn ? own.KeyFile : null,
        };
        var resolved = new HashSet<string>();
        using var client = CollectorClient.Create(Poll.Deadline, name => variables[name], (name, _) =>
        {
            resolved.Add(name);
            return Task.FromResult<IPAddress[]>([IPAddress.Loopback]);
        });

        var failure = await Record.ExceptionAsync(() => client.GetStringAsync(new Uri($"https://{host}:{collector.SecurePort}/")));

        Assert.True(connects ? failure is null : failure is HttpRequestException, $"{failure}");
        Assert.Equal([host], resolved);
    }
}
