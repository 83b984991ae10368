using Netcd.EndToEnd.Tests.Cluster;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Tls;

/// <summary>Members that use mutual TLS with each other.</summary>
public sealed class TlsClusterTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task Three_members_serve_over_TLS()
    {
        await using var cluster = await ProcessCluster.StartAsync(Options([TestServers.Netcd, TestServers.Netcd, TestServers.Netcd]));

        await ReplicationCheck.AssertAsync(cluster);
        await ReplicationCheck.AssertAsync(cluster);
    }

    [Fact]
    public async Task Etcd_and_netcd_each_lead_a_mixed_cluster_over_TLS()
    {
        await using var cluster = await ProcessCluster.StartAsync(Options([TestServers.Etcd, TestServers.Netcd, TestServers.Netcd]));

        foreach (var member in cluster.Members.Take(2)) // One of each kind.
        {
            await cluster.MakeLeaderAsync(member);
            await ReplicationCheck.AssertAsync(cluster);
        }
    }

    [Fact]
    public async Task A_member_with_a_certificate_from_an_unknown_CA_is_rejected_and_logged_in_both_directions()
    {
        await using var cluster = await ProcessCluster.StartAsync(Options([TestServers.Netcd, TestServers.Netcd, TestServers.Netcd]));
        using var unknownCa = new TestAuthority("strangers", _tls.Path);
        var outsider = (await cluster.FollowersAsync())[0]; // Use a follower: a write may be lost if the leader dies.
        var others = cluster.Members.Where(member => member != outsider).ToArray();
        await outsider.KillAsync();
        var own = unknownCa.Issue("own");
        outsider.Options = outsider.Options with { Extra = Flags(own, _tls.Authority) };

        outsider.Launch();

        await others[0].WaitForLogAsync("tls: failed to verify client certificate: x509: certificate signed by unknown authority");
        await others[0].WaitForLogAsync("(x509: certificate signed by unknown authority; correct the certificate of the member at ");
        await others[1].PutAsync("/two", "are enough");
    }

    private ProcessClusterOptions Options(IReadOnlyList<ServerProgram> programs) => new()
    {
        Programs = programs,
        HasPeerTls = true,
        ExtraFlags = Flags(_tls.Authority.Issue("member"), _tls.Authority),
    };

    private static string[] Flags(IssuedCertificate own, TestAuthority trusted) =>
    [
        "--peer-cert-file", own.CertFile, "--peer-key-file", own.KeyFile,
        "--peer-trusted-ca-file", trusted.File, "--peer-client-cert-auth",
    ];
}
