using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.Embedded;
using Netcd.Embedded.Tls;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Embedding;

/// <summary>An embedded member has the TLS rules of the executable.</summary>
public sealed class EmbeddedTlsTests : IDisposable
{
    private readonly CertificateFolder _folder = new();
    private readonly X509Certificate2Collection _authorities;
    private readonly X509Certificate2 _certificate;

    public EmbeddedTlsTests()
    {
        var authority = _folder.NewAuthority("root");
        var issued = authority.Issue("member", new CertificateSpec { Hosts = ["127.0.0.1"] });
        _authorities = [X509Certificate2.CreateFromPem(authority.Pem)];
        _certificate = X509Certificate2.CreateFromPemFile(issued.CertFile, issued.KeyFile);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_name_of_a_CA_identifies_a_user_as_in_etcd()
    {
        await using var member = await EmbeddedMember.StartAsync(OptionsOf("n"));
        using var client = new NetcdClient(
            new NetcdClientOptions { Endpoints = member.Endpoints, Authorities = _authorities, Certificate = _certificate });
        await client.Auth.CreateUserAsync("root", "secret", []);
        await client.Auth.EnableAsync();

        using var http = CreateHttpClient();
        using var response = await http.GetAsync(new Uri(member.Endpoints[0], "/v2/auth/users"));

        Assert.Equal((HttpVersion.Version20, HttpStatusCode.OK), (response.Version, response.StatusCode));
    }

    private EmbeddedMemberOptions OptionsOf(string name) => new()
    {
        Name = name,
        DataDirectory = _folder.Child(name),
        ListenClientUrls = $"https://127.0.0.1:{FreePorts.Take()}",
        ListenPeerUrls = $"http://127.0.0.1:{FreePorts.Take()}",
        ClientTls = new EmbeddedTls { Certificate = _certificate, Authorities = _authorities },
    };

    private HttpClient CreateHttpClient()
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.AddRange(_authorities);
        var tls = new SslClientAuthenticationOptions { CertificateChainPolicy = trust, ClientCertificates = [_certificate] };
        var handler = new SocketsHttpHandler { UseProxy = false, SslOptions = tls };
        return new HttpClient(handler) { DefaultRequestVersion = HttpVersion.Version20 };
    }
}
