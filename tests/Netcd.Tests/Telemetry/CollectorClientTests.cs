using System.Net;
using Netcd.Telemetry;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;
using Netcd.Tests.Tls;

namespace Netcd.Tests.Telemetry;

public sealed class CollectorClientTests : IDisposable
{
    private readonly CertificateFolder _certificates = new();

    public void Dispose() => _certificates.Dispose();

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
