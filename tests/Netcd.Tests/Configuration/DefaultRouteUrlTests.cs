using System.Net;
using Netcd.Configuration;

namespace Netcd.Tests.Configuration;

public sealed class DefaultRouteUrlTests
{
    private const string Everywhere = "--name a --listen-peer-urls http://0.0.0.0:7001 ";
    private const string AtDefaultPort = "--name a --listen-peer-urls http://0.0.0.0:2380 ";
    private const string Localhost = "http://localhost:2380";
    private const string Route = "http://10.0.0.1:7001";

    [Theory]
    [InlineData(Everywhere, Route)]
    [InlineData("--listen-peer-urls http://0.0.0.0:7001", Route)] // etcd does not start without a name.
    [InlineData(Everywhere + $"--initial-cluster a={Route},b=http://10.0.0.2:7001", Route)]
    [InlineData(Everywhere + $"--initial-cluster a={Route} --initial-advertise-peer-urls {Localhost}", Route)]
    [InlineData(Everywhere + "--initial-cluster a=http://10.9.0.1:7001", "http://10.9.0.1:7001")] // The second route.
    [InlineData(Everywhere + "--discovery http://127.0.0.1:1/token", Route)]
    [InlineData(Everywhere + "--discovery-srv example.com", $"{Route},{Localhost}")]
    [InlineData(Everywhere + $"--initial-cluster a={Localhost}", Localhost)]
    [InlineData(Everywhere + $"--initial-advertise-peer-urls {Localhost}", Localhost)]
    [InlineData(Everywhere + "--initial-advertise-peer-urls http://a:1", "http://a:1")]
    [InlineData("--listen-peer-urls http://127.0.0.1:7001", Localhost)]
    [InlineData("--listen-peer-urls http://0.0.0.0:0", Localhost)]
    public void A_new_member_on_all_addresses_advertises_the_default_route_unless_its_flags_name_another_URL(string arguments, string urls)
    {
        var settings = Read(arguments, exists: false, "10.0.0.1", "10.9.0.1");

        Assert.Equal(urls, string.Join(',', settings.InitialAdvertisePeerUrls));
    }

    [Fact]
    public void A_member_without_an_initial_cluster_bootstraps_at_that_URL() =>
        Assert.Equal(Route, Assert.Single(Assert.Single(Read(Everywhere, exists: false, "10.0.0.1").Member.InitialCluster).PeerUrls));

    [Theory]
    [InlineData("", Localhost)]
    [InlineData($"--initial-cluster a={Route}", Route)]
    [InlineData("--initial-cluster a=http://10.0.0.7:7001", Localhost)] // Its address has changed.
    public void A_member_with_data_takes_the_default_route_only_if_it_is_listed_there(string more, string url) =>
        Assert.Equal([url], Read(Everywhere + more, exists: true, "10.0.0.1").InitialAdvertisePeerUrls);

    [Theory]
    [InlineData(AtDefaultPort + "--rejoin http://10.0.0.2:2379", "http://10.0.0.1:2380")]
    [InlineData(AtDefaultPort + "--rejoin http://127.0.0.1:2381", Localhost)]
    [InlineData(AtDefaultPort + "--rejoin http://localhost:2381", Localhost)]
    [InlineData(AtDefaultPort + "--rejoin http://[::1]:2381", Localhost)]
    [InlineData(Everywhere + "--rejoin http://127.0.0.1:2381", Route)] // Port 2380 is not its own.
    public void An_unlisted_member_rejoins_at_the_same_URL_with_and_without_data(string arguments, string url) =>
        Assert.All([true, false], exists => Assert.Equal([url], Read(arguments, exists, "10.0.0.1").InitialAdvertisePeerUrls));

    [Theory]
    [InlineData(AtDefaultPort + "--rejoin http://127.0.0.1:2381", $"http://10.0.0.1:2380,{Localhost}")]
    [InlineData(AtDefaultPort + "--rejoin http://10.0.0.2:2379", $"http://10.0.0.1:2380,{Localhost}")]
    [InlineData(Everywhere + "--rejoin http://10.0.0.2:2379", Route)]
    [InlineData(AtDefaultPort + $"--rejoin http://10.0.0.2:2379 --initial-advertise-peer-urls {Localhost}", "")]
    [InlineData(AtDefaultPort + "--rejoin http://10.0.0.2:2379 --initial-advertise-peer-urls http://a:1", "")]
    [InlineData("--listen-peer-urls http://127.0.0.1:2380 --rejoin http://10.0.0.2:2379", "")]
    public void A_rejoin_looks_under_each_default_at_which_the_member_listens(string arguments, string urls) =>
        Assert.Equal(urls, string.Join(',', Read(arguments, exists: false, "10.0.0.1").Member.DefaultPeerUrls));

    [Fact]
    public void A_machine_without_a_default_route_advertises_localhost() =>
        Assert.Equal([Localhost], Read(Everywhere, exists: false).InitialAdvertisePeerUrls);

    private static NetcdSettings Read(string arguments, bool exists, params string[] addresses) =>
        Assert.IsType<CommandLine.RunServer>(CommandLine.Read(
            arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries), new Dictionary<string, string>(), _ => exists,
            () => [.. addresses.Select(IPAddress.Parse)])).Settings;
}
