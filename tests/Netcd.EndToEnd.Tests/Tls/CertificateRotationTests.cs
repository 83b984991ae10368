using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Cluster;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Tls;

/// <summary>
/// Rotates certificates and CAs in a running cluster as docs/tls.md describes, while a client writes. No write fails or is lost.
/// </summary>
public sealed class CertificateRotationTests : IDisposable
{
    private readonly CertificateFolder _directory = new();
    private readonly TestAuthority _old;
    private readonly TestAuthority _new;
    private readonly IssuedCertificate _server;
    private readonly IssuedCertificate _peer;
    private readonly string _trusted;
    private int _issued;

    public CertificateRotationTests()
    {
        _old = _directory.NewAuthority("old");
        _new = _directory.NewAuthority("new");
        _server = _old.Issue("server");
        _peer = _old.Issue("peer");
        _trusted = _directory.Child("trusted.pem");
        File.WriteAllText(_trusted, _old.Pem);
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Rotating_certificates_and_then_the_CA_fails_no_write()
    {
        await using var cluster = await ProcessCluster.StartAsync(Options(TestServers.Netcd, TestServers.Netcd, TestServers.Netcd));
        var leader = await cluster.LeaderAsync();
        var followers = await cluster.FollowersAsync();
        var writer = new TlsWriter(followers[0].Options.SecureClientUrl, _old.Issue("client"), _old.Pem + _new.Pem);
        using var stop = new CancellationTokenSource();
        var writing = Task.Run(() => writer.WriteAsync(stop.Token));

        // Rotate the server and peer certificates.
        await RotateAsync(cluster, _old);

        // Trust both CAs, switch to certificates from the new CA, then trust only the new CA.
        Trust(_old.Pem + _new.Pem);
        await RestartAsync(followers[1]); // Not before: a dial that began with only the old CA could meet a new certificate.
        await RotateAsync(cluster, _new);
        writer.UseCertificate(_new.Issue("next-client"));
        var mark = writer.Acknowledged;
        await Poll.UntilAsync("the writer uses its new certificate", () => writing.IsCompleted || writer.Acknowledged > mark + 1);
        Trust(_new.Pem);
        await RestartAsync(followers[1]);
        await RestartAsync(leader);

        await stop.CancelAsync();
        await writing;
        Assert.Empty(CertificateErrors(cluster)); // No client or peer certificate was rejected.
        await AssertKeptAsync(cluster, writer);
        var late = new TlsWriter(followers[0].Options.SecureClientUrl, _old.Issue("late"), _new.Pem);
        await Assert.ThrowsAsync<HttpRequestException>(() => late.WriteAsync(CancellationToken.None));
    }

    [Fact]
    public async Task Rotating_certificates_of_the_same_CA_works_in_a_cluster_with_an_etcd()
    {
        await using var cluster = await ProcessCluster.StartAsync(Options(TestServers.Etcd, TestServers.Netcd, TestServers.Netcd));
        var writer = new TlsWriter(cluster.Members[1].Options.SecureClientUrl, _old.Issue("client"), _old.Pem);
        using var stop = new CancellationTokenSource();
        var writing = Task.Run(() => writer.WriteAsync(stop.Token));

        await RotateAsync(cluster, _old);
        await RestartAsync(cluster.Members[2]); // Forces new connections to and from the etcd member.

        await stop.CancelAsync();
        await writing;
        await AssertKeptAsync(cluster, writer);
        await ReplicationCheck.AssertAsync(cluster);
    }

    private ProcessClusterOptions Options(params ServerProgram[] programs) => new()
    {
        Programs = programs,
        HasPeerTls = true,
        HasClientTls = true,
        ExtraFlags =
        [
            "--cert-file", _server.CertFile, "--key-file", _server.KeyFile, "--trusted-ca-file", _trusted, "--client-cert-auth",
            "--peer-cert-file", _peer.CertFile, "--peer-key-file", _peer.KeyFile, "--peer-trusted-ca-file", _trusted,
            "--peer-client-cert-auth",
            "--election-timeout", "5000", // A write may be lost if a busy machine causes a leader change.
        ],
    };

    /// <summary>Installs new certificates and waits until every member presents them on both ports.</summary>
    private async Task RotateAsync(ProcessCluster cluster, TestAuthority authority)
    {
        var (server, peer) = (authority.Issue($"server-{++_issued}"), authority.Issue($"peer-{_issued}"));
        _server.ReplaceBy(server);
        _peer.ReplaceBy(peer);
        foreach (var member in cluster.Members)
        {
            await WaitUntilPresentedAsync(member, member.Options.SecureClientPort ?? 0, server);
            await WaitUntilPresentedAsync(member, member.Options.PeerPort, peer);
        }
    }

    private void Trust(string pem)
    {
        File.WriteAllText($"{_trusted}.new", pem);
        File.Move($"{_trusted}.new", _trusted, overwrite: true);
    }

    private static async Task RestartAsync(ProcessMember member)
    {
        await member.StopAsync();
        await member.RestartAsync();
    }

    private static Task<string> WaitUntilPresentedAsync(ProcessMember member, int port, IssuedCertificate issued) => Poll.UntilAsync(
        $"{member.Name} shows its new certificate on port {port}",
        async () => await PresentedSerialAsync(port) == issued.SerialNumber ? "yes" : null,
        explain: member.LogTail);

    private static async Task<string?> PresentedSerialAsync(int port)
    {
        using var client = new TcpClient("127.0.0.1", port);
        string? serial = null;
        await using var tls = new SslStream(client.GetStream(), leaveInnerStreamOpen: false, (_, certificate, _, _) =>
        {
            serial = certificate?.GetSerialNumberString();
            return false; // Only the serial number is needed, so reject the certificate.
        });
        await Assert.ThrowsAsync<AuthenticationException>(() => tls.AuthenticateAsClientAsync("localhost"));
        return serial;
    }

    /// <summary>Returns the log lines about rejected certificates. This test's probe connections present none.</summary>
    private static IEnumerable<string> CertificateErrors(ProcessCluster cluster) => cluster.Members
        .SelectMany(member => member.Log.Split('\n'))
        .Where(line => line.Contains("x509: ", StringComparison.Ordinal));

    private static async Task AssertKeptAsync(ProcessCluster cluster, TlsWriter writer)
    {
        Assert.NotEqual(0, writer.Acknowledged);
        foreach (var member in cluster.Members)
        {
            await member.WaitForAsync($"/secure/{writer.Acknowledged}", $"{writer.Acknowledged}");
            var kept = JsonNode.Parse((await member.GetAsync("/v2/keys/secure")).Body)?["node"]?["nodes"]?.AsArray();
            Assert.Equal(writer.Acknowledged, kept?.Count);
        }
    }
}
