using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.Embedded;
using Netcd.Embedded.Tls;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Embedding;

public sealed class SecureClusterTests
{
    [Fact]
    public async Task Members_and_clients_use_mutual_TLS()
    {
        using var directory = new TemporaryDirectory();
        using var authority = new TestAuthority("authority", directory.Path);
        var issued = authority.Issue("member");
        var tls = new EmbeddedTls
        {
            Certificate = X509Certificate2.CreateFromPemFile(issued.CertFile, issued.KeyFile),
            Authorities = [X509Certificate2.CreateFromPem(authority.Pem)],
        };
        string[] peers = [.. Enumerable.Range(0, 2).Select(_ => $"https://127.0.0.1:{FreePorts.Take()}")];
        EmbeddedMemberOptions[] options = [.. peers.Select((peer, number) => new EmbeddedMemberOptions
        {
            Name = $"n{number}",
            DataDirectory = directory.Child($"n{number}"),
            ListenClientUrls = $"https://127.0.0.1:{FreePorts.Take()}",
            ListenPeerUrls = peer,
            InitialCluster = $"n0={peers[0]},n1={peers[1]}",
            ClientTls = tls,
            PeerTls = tls,
        })];
        var members = await Task.WhenAll(options.Select(one => EmbeddedMember.StartAsync(one)));
        await using var first = members[0];
        await using var second = members[1];

        await Task.WhenAll(first.Ready, second.Ready);

        using var authenticated = new NetcdClient(
            new NetcdClientOptions { Endpoints = first.Endpoints, Authorities = tls.Authorities, Certificate = tls.Certificate });
        using var anonymous = new NetcdClient(new NetcdClientOptions { Endpoints = first.Endpoints, Authorities = tls.Authorities });
        await authenticated.Keys.SetAsync("/a", "1");
        await Assert.ThrowsAsync<ClusterUnavailableException>(() => anonymous.Keys.GetAsync("/a"));
    }
}
