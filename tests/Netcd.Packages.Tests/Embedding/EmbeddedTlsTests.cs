using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.Embedded;
using Netcd.Embedded.Tls;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Embedding;

/// <summary>Where the TLS rules of an embedded member differ from the executable's.</summary>
public sealed class EmbeddedTlsTests : IDisposable
{
    private readonly CertificateFolder _folder = new();
    private readonly X509Certificate2Collection _authorities;
    private readonly X509Certificate2 _certificate;

    public EmbeddedTlsTests()
    {
        var authority = _folder.NewAuthority("root");
        var issued = authority.Issue("member", new CertificateSpec { CommonName = "localhost", Hosts = ["127.0.0.1"] });
        _authorities = [X509Certificate2.CreateFromPem(authority.Pem)];
        _certificate = X509Certificate2.CreateFromPemFile(issued.CertFile, issued.KeyFile);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_peer_may_have_its_host_as_common_name()
    {
        string[] peers = [$"https://localhost:{FreePorts.Take()}", $"https://localhost:{FreePorts.Take()}"];
        var members = await Task.WhenAll(peers.Select((peer, number) =>
        {
            var options = OptionsOf($"n{number}");
            (options.ListenPeerUrls, options.PeerTls, options.InitialCluster) = (peer, options.ClientTls, $"n0={peers[0]},n1={peers[1]}");
            return EmbeddedMember.StartAsync(options);
        }));
        await using var first = members[0];
        await using var second = members[1];

        await Task.WhenAll(first.Ready, second.Ready).WaitAsync(Poll.Deadline);
    }

    [Fact]
    public async Task The_name_of_a_CA_identifies_no_user()
    {
        await using var member = await EmbeddedMember.StartAsync(OptionsOf("n"));
        using var client = new NetcdClient(
            new NetcdClientOptions { Endpoints = member.Endpoints, Authorities = _authorities, Certificate = _certificate });
        await client.Auth.CreateUserAsync("root", "secret", []);
        await client.Auth.EnableAsync();

        using var http = CreateHttpClient();
        using var response = await http.GetAsync(new Uri(member.Endpoints[0], "/v2/auth/users"));

        Assert.Equal((HttpVersion.Version20, HttpStatusCode.Unauthorized), (response.Version, response.StatusCode));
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
