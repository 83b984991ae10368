using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Host.Tls;
using Netcd.Srv;
using Netcd.TestKit.Network;

namespace Netcd.Tests.Tls;

/// <summary>Peers whose certificate has only a wildcard, so that the names of their address decide.</summary>
public sealed class PeerNameTests
{
    private static readonly IPAddress Address = IPAddress.Parse("127.0.0.9");

    [Theory]
    [InlineData("", "m0.peers.test", true)]
    [InlineData("", "m0.others.test", false)]
    [InlineData("127.0.0.9 first # m1.peers.test", "m0.peers.test", false)] // As in Go, the hosts file hides the records.
    [InlineData("127.0.0.9\tfirst\r\n127.0.0.9 second M0.PEERS.test.", "m0.others.test", true)]
    [InlineData("127.0.0.8 m0.peers.test", "m0.others.test", false)]
    public async Task Any_name_of_the_address_may_match(string hosts, string secondRecord, bool isAccepted)
    {
        var hostsFile = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(hostsFile, hosts);
            using var server = new FakeDnsServer(new() { ["9.0.0.127.in-addr.arpa"] = [("pod.clients.test", 0), (secondRecord, 0)] });
            using var dns = server.CreateResolver();
            var check = new PeerAddressCheck(TimeProvider.System, address => ReverseLookup.ListNames(address, hostsFile, dns));

            Assert.Equal(isAccepted, await AcceptsAsync(check));
        }
        finally
        {
            File.Delete(hostsFile);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_peer_that_matched_is_accepted_while_the_name_server_fails(bool isDown)
    {
        using var server = new FakeDnsServer(new() { ["9.0.0.127.in-addr.arpa"] = [("pod.clients.test", 0), ("m0.peers.test", 0)] });
        using var dns = server.CreateResolver();
        var check = new PeerAddressCheck(
            TimeProvider.System,
            static _ => ["pod.clients.test"],
            address => ReverseLookup.ListNames(address, hostsFile: "", dns));
        Assert.True(await AcceptsAsync(check));

        server.Fails = true;
        if (isDown)
        {
            server.Dispose();
        }

        Assert.True(await AcceptsAsync(check));
    }

    private static async Task<bool> AcceptsAsync(PeerAddressCheck check)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("*.peers.test");
        var request = new CertificateRequest("CN=peer", key, HashAlgorithmName.SHA256) { CertificateExtensions = { names.Build() } };
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        return await check.FindProblemAsync(certificate, Address, CancellationToken.None) is null;
    }
}
