using Netcd.EndToEnd.Tests.Cluster;
using Netcd.EndToEnd.Tests.Setups;
using Netcd.TestKit.Certificates;

namespace Netcd.EndToEnd.Tests.Discovery;

/// <summary>
/// netcd and etcd members, a proxy and a gateway discover a cluster through SRV records on a real DNS server, and use TLS.
/// </summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class DnsTests
{
    private static readonly string[] Hosts = ["n1.example.com", "n2.example.com", "n3.example.com", "127.0.0.1"];

    /// <summary>The names in the peer certificates: the hosts if the cluster has its own CA, otherwise the domain.</summary>
    public static TheoryData<string[], string[]> Members => new()
    {
        { Hosts, ["--peer-trusted-ca-file", "/ca.pem"] },
        { ["example.com"], [] },
    };

    [Theory, MemberData(nameof(Members))]
    public async Task The_cluster_is_discovered_through_SRV_records(string[] names, string[] flags)
    {
        using var certificates = new CertificateFolder();
        using var machine = new IsolatedMachine();
        machine.Copy(certificates.Authority.File);
        foreach (var issued in new[]
        {
            certificates.Authority.Issue("peer", new CertificateSpec { Hosts = names }),
            certificates.Authority.Issue("server", new CertificateSpec { Hosts = [.. Hosts, "example.com"] }),
        })
        {
            machine.Copy(issued.CertFile);
            machine.Copy(issued.KeyFile);
        }

        var run = await machine.RunAsync("Discovery/by-dns.sh", flags);

        Assert.True(run.Status == 0 && run.Output.EndsWith("done\n", StringComparison.Ordinal), run.Output + run.Errors);
    }
}
