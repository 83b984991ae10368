using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Startup;
using Netcd.Server.Tests.Running;
using Netcd.TestKit.Files;
using Netcd.TestKit.Network;
using Netcd.TestKit.Time;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Tests.Startup;

/// <summary>Tests the errors for a wrong --initial-cluster: etcd's text, followed by advice.</summary>
public class StartupStateTests
{
    private readonly MemoryNetwork _network = new(new TestClock(DateTimeOffset.UnixEpoch));

    [Fact]
    public async Task A_name_missing_from_the_initial_cluster_is_rejected()
    {
        var text = await StartErrorAsync(Options() with { Name = "x" });

        Assert.StartsWith("couldn't find local name \"x\" in the initial cluster configuration", text, StringComparison.Ordinal);
        Assert.Contains("correct --name", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Peer_URLs_that_differ_from_the_initial_cluster_are_rejected()
    {
        var text = await StartErrorAsync(Options() with { AdvertisePeerUrls = ["http://10.0.0.9:2380"] });

        Assert.StartsWith(
            "--initial-cluster must include a=http://10.0.0.9:2380 given "
            + "--initial-advertise-peer-urls=http://10.0.0.9:2380",
            text,
            StringComparison.Ordinal);
        Assert.Contains("forgot to set", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_duplicate_peer_URL_is_rejected()
    {
        var text = await StartErrorAsync(Options() with
        {
            InitialCluster = [InitialMemberOf("a", "http://10.0.0.1:2380"), InitialMemberOf("b", "http://10.0.0.1:2380")],
        });

        Assert.StartsWith(
            "initial cluster a=http://10.0.0.1:2380,b=http://10.0.0.1:2380 has duplicate url", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_already_bootstrapped_member_is_rejected()
    {
        var self = IdentityHash.OfInitialMember(["http://10.0.0.1:2380"], "etcd-cluster");
        StubPeer("http://10.0.0.2:2380", "3.4.0", new RemoteMember
        {
            Id = self,
            Name = "a",
            PeerUrls = ["http://10.0.0.1:2380"],
            ClientUrls = ["http://10.0.0.1:2379"],
        });

        var text = await StartErrorAsync(Options());

        Assert.StartsWith($"member {self} has already been bootstrapped", text, StringComparison.Ordinal);
        Assert.Contains("--rejoin", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Joining_an_unreachable_cluster_fails()
    {
        var text = await StartErrorAsync(Options() with { JoinsExisting = true });

        Assert.StartsWith(
            "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given urls "
            + "(http://10.0.0.2:2380)",
            text,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Joining_a_cluster_with_different_peer_URLs_fails()
    {
        StubPeer("http://10.0.0.2:2380", "3.4.0", Remote(1, "http://10.0.0.7:2380"), Remote(2, "http://10.0.0.2:2380"));

        var text = await StartErrorAsync(Options() with { JoinsExisting = true });

        Assert.StartsWith("error validating peerURLs {ClusterID:99 ", text, StringComparison.Ordinal);
        Assert.Contains("unmatched member while checking PeerURLs", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Joining_asks_the_next_peer_if_one_has_not_applied_the_addition()
    {
        RemoteMember[] others = [Remote(2, "http://10.0.0.2:2380"), Remote(3, "http://10.0.0.3:2380")];
        StubPeer("http://10.0.0.2:2380", "3.4.0", [.. others]);
        StubPeer("http://10.0.0.3:2380", "3.4.0", [Remote(1, "http://10.0.0.1:2380"), .. others]);
        var options = Options() with { InitialCluster = [.. Options().InitialCluster, InitialMemberOf("c", "http://10.0.0.3:2380")] };

        var joined = await new ClusterJoiner(options, _network, NullLogger.Instance).DiscoverAsync(CancellationToken.None);

        Assert.Equal(new MemberId(1), joined.Identity.Member);
    }

    [Fact]
    public async Task Joining_matches_a_name_with_its_address_although_they_sort_differently()
    {
        StubPeer("http://192.0.2.2:2380", "3.4.0", Remote(1, "http://localhost:2380"), Remote(2, "http://192.0.2.2:2380"));
        var options = Options() with
        {
            JoinsExisting = true,
            InitialCluster = [InitialMemberOf("a", "http://127.0.0.1:2380"), InitialMemberOf("b", "http://192.0.2.2:2380")],
        };

        var joined = await new ClusterJoiner(options, _network, NullLogger.Instance).DiscoverAsync(CancellationToken.None);

        Assert.Equal(new MemberId(1), joined.Identity.Member);
    }

    [Theory]
    [InlineData("3.8.0")]
    [InlineData("3.8.0-rc.1")]
    [InlineData("2.0.0")]
    [InlineData("not_decided")]
    public async Task Joining_a_cluster_of_an_incompatible_version_fails(string version)
    {
        StubPeer("http://10.0.0.2:2380", version, Remote(1, "http://10.0.0.1:2380"), Remote(2, "http://10.0.0.2:2380"));

        var text = await StartErrorAsync(Options() with { JoinsExisting = true });

        Assert.StartsWith("incompatible with current running cluster: ", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_that_joins_or_founds_beside_an_etcd_3_6_plays_3_6_at_once(bool joins)
    {
        StubEtcd36();

        await using var member = await StartAsync(Options() with { JoinsExisting = joins }, new MemoryFileSystem(), _network.Connect);

        Assert.Same(ReportedVersion.Etcd36, member.Version);
    }

    [Theory]
    [InlineData(Dialect.Etcd23, true)]
    [InlineData(Dialect.Etcd34, false)]
    public async Task The_log_says_when_the_dialect_turns_the_v3_API_off(Dialect dialect, bool isOff)
    {
        await using var running = await RunningMember.StartAsync(
            new MemoryFileSystem(), new MemberOptions { Name = "default", DataDirectory = "/data", Dialect = dialect, ServesV3 = true });

        Assert.Equal((isOff, isOff), (!running.Member.V3.IsServed, running.Log.Has("the v3 API is off")));
    }

    private static MemberOptions Options() => new()
    {
        Name = "a",
        DataDirectory = "/data",
        AdvertisePeerUrls = ["http://10.0.0.1:2380"],
        InitialCluster = [InitialMemberOf("a", "http://10.0.0.1:2380"), InitialMemberOf("b", "http://10.0.0.2:2380")],
    };

    private static InitialMember InitialMemberOf(string name, string url) => new(name, [url]);

    private static RemoteMember Remote(ulong id, string url) => new() { Id = new MemberId(id), PeerUrls = [url] };

    private void StubPeer(string url, string version, params ImmutableArray<RemoteMember> members) => _network.SetResponses(
        url, () => new RemoteCluster(new ClusterId(0x99), members), () => new RemoteVersion("3.4.23", version));

    private void StubEtcd36() => _network.SetResponses(
        "http://10.0.0.2:2380",
        static () => new RemoteCluster(new ClusterId(0x99), [Remote(1, "http://10.0.0.1:2380"), Remote(2, "http://10.0.0.2:2380")]),
        static () => new RemoteVersion("3.6.4", "3.5.0"));

    private Task<Member> StartAsync(MemberOptions options, MemoryFileSystem disk, PeerTransportFactory connect) => Member.StartAsync(
        options with { Threads = MemberLoop.OfTest }, disk, new TestClock(DateTimeOffset.UnixEpoch), NullLoggerFactory.Instance, connect,
        _network, CancellationToken.None);

    private async Task<string> StartErrorAsync(MemberOptions options) =>
        (await Assert.ThrowsAsync<MemberStartException>(() => StartAsync(options, new MemoryFileSystem(), _network.Connect))).Message;
}
