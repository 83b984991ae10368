using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Discovery;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.TestKit.Network;

namespace Netcd.Tests.Discovery;

public sealed class SrvDiscoveryTests
{
    private static readonly MemberOptions Options = new()
    {
        Name = "a",
        DataDirectory = "/none",
        InitialCluster = [],
        AdvertiseClientUrls = [],
        AdvertisePeerUrls = ["http://127.0.0.1:2380"],
    };

    [Theory]
    [InlineData("", "_etcd-server._tcp.example.com")]
    [InlineData("blue", "_etcd-server-blue._tcp.example.com")]
    public async Task SRV_records_define_the_initial_cluster(string serviceName, string service)
    {
        var found = await JoinAsync(serviceName, new() { [service] = [("localhost", 2381), ("localhost", 2380), ("localhost", 2382)] });

        Assert.Equal(
            ["a=http://localhost:2380", "0=http://localhost:2381", "1=http://localhost:2382"],
            found.InitialCluster.Select(member => $"{member.Name}={string.Join(',', member.PeerUrls)}"));
    }

    /// <summary>Member IDs are derived from these URLs, so every member must use the same ones, whatever it advertises.</summary>
    [Fact]
    public async Task All_members_derive_the_same_URLs()
    {
        Dictionary<string, (string Host, ushort Port)[]> records =
            new() { ["_etcd-server._tcp.example.com"] = [("localhost", 2380), ("localhost", 2381)] };

        var first = await JoinAsync("", records);
        var second = await JoinAsync("", records, Options with { Name = "0", AdvertisePeerUrls = ["http://localhost:2381"] });

        Assert.Equal(UrlsOf(first), UrlsOf(second));
        Assert.Equal("http://localhost:2380", Assert.Single(first.AdvertisePeerUrls!.Value));
        Assert.Equal(["0", "1"], second.InitialCluster.Select(member => member.Name)); // "0" is taken.

        static IEnumerable<string> UrlsOf(MemberOptions found) =>
            found.InitialCluster.Select(member => string.Join(',', member.PeerUrls)).Order();
    }

    [Fact]
    public async Task Records_of_the_SSL_service_are_also_used()
    {
        var found = await JoinAsync("", new()
        {
            ["_etcd-server-ssl._tcp.example.com"] = [("localhost", 2381)],
            ["_etcd-server._tcp.example.com"] = [("localhost", 2380), ("localhost", 2381)],
        });

        Assert.Equal(
            ["http://localhost:2380", "https://localhost:2381"], found.InitialCluster.Select(member => Assert.Single(member.PeerUrls)));
    }

    [Fact]
    public async Task Missing_or_unusable_records_fail_the_start()
    {
        var absent = await Assert.ThrowsAsync<MemberStartException>(
            () => JoinAsync("", new() { ["_etcd-server._tcp.example.com"] = [("localhost", 2381)] }));
        var otherScheme = await Assert.ThrowsAsync<MemberStartException>(
            () => JoinAsync("", new() { ["_etcd-server-ssl._tcp.example.com"] = [("localhost", 2380)] }));
        var unknown = await Assert.ThrowsAsync<MemberStartException>(
            () => JoinAsync("", new() { ["_etcd-server._tcp.example.com"] = [("localhost", 2380), ("n2.invalid", 2380)] }));
        var missing = await Assert.ThrowsAsync<MemberStartException>(() => JoinAsync("", []));

        Assert.Contains("cannot find local etcd member \"a\" in SRV records", absent.Message, StringComparison.Ordinal);
        Assert.Contains("they lead to https://localhost:2380", otherScheme.Message, StringComparison.Ordinal);
        Assert.Contains("host n2.invalid of an SRV record does not resolve", unknown.Message, StringComparison.Ordinal);
        Assert.Contains("example.com has no SRV record", missing.Message, StringComparison.Ordinal);

        var withoutRecord = await JoinAsync("", new() { ["_etcd-server._tcp.example.com"] = [("localhost", 2380)] });
        Assert.Equal("a", Assert.Single(withoutRecord.InitialCluster).Name);
    }

    private static async Task<MemberOptions> JoinAsync(
        string serviceName, Dictionary<string, (string Host, ushort Port)[]> records, MemberOptions? options = null)
    {
        using var server = new FakeDnsServer(records);
        using var dns = server.CreateResolver();
        return await new SrvDiscovery(new SrvResolver(dns, "example.com", serviceName, NullLogger.Instance))
            .JoinAsync(options ?? Options, CancellationToken.None);
    }
}
