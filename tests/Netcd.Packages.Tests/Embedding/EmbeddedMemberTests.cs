using System.Net;
using System.Security.Cryptography.X509Certificates;
using Netcd.Client;
using Netcd.Embedded;
using Netcd.Embedded.Tls;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Embedding;

public sealed class EmbeddedMemberTests
{
    /// <summary>Pairs of an invalid option and a fragment of the expected error message.</summary>
    public static TheoryData<Action<EmbeddedMemberOptions>, string> InvalidOptions => new()
    {
        { options => options.DataDirectory = "", "DataDirectory" },
        { options => options.ListenClientUrls = "127.0.0.1:2379", "ListenClientUrls" },
        { options => options.ListenClientUrls = "http://127.0.0.1", "has no port" },
        { options => options.ListenClientUrls = "http://127.0.0.1:0", "has port 0" },
        { options => options.ListenPeerUrls = "http://127.0.0.1:2380/raft", "has a path" },
        { options => options.ListenPeerUrls = "https://127.0.0.1:2380", "PeerTls" },
        { options => options.Cors = "example.com", "Cors: 'example.com'" },
        { options => options.ClientTls = WithoutKey(), "ClientTls has a certificate without its private key" },
        { options => options.PeerTls = WithoutKey(), "PeerTls has a certificate without its private key" },
        { options => options.InitialCluster = "a=http://127.0.0.1:1", "no member 'default'" },
        { options => options.InitialCluster = "default=http://127.0.0.1:1,a=http://127.0.0.1:1", "more than once" },
        { options => options.JoinsExisting = true, "JoinsExisting" },
        { options => options.ElectionTimeout = options.HeartbeatInterval, "ElectionTimeout" },
        { options => options.WarningApplyDuration = TimeSpan.Zero, "WarningApplyDuration" },
        { options => options.WarningUnaryRequestDuration = TimeSpan.Zero, "WarningUnaryRequestDuration" },
        { options => options.SnapshotCount = 0, "SnapshotCount" },
        { options => options.RetentionPeriod = TimeSpan.FromHours(-1), "RetentionPeriod is" },
        { options => options.RetentionRevisions = -1, "RetentionRevisions is" },
        { options => (options.RetentionPeriod, options.RetentionRevisions) = (TimeSpan.FromHours(1), 1), "choose one" },
    };

    [Theory]
    [MemberData(nameof(InvalidOptions))]
    public async Task Invalid_options_are_rejected_before_anything_is_created(Action<EmbeddedMemberOptions> invalidate, string fragment)
    {
        using var directory = new TemporaryDirectory();
        var options = OptionsIn(directory);
        invalidate(options);

        var error = await Assert.ThrowsAsync<ArgumentException>(() => EmbeddedMember.StartAsync(options));

        Assert.Contains(fragment, error.Message, StringComparison.Ordinal);
        Assert.Single(options.Problems());
        Assert.False(Directory.Exists(directory.Child("data")));
    }

    [Fact]
    public async Task A_port_in_use_is_reported_and_no_listener_leaks()
    {
        using var directory = new TemporaryDirectory();
        var options = OptionsIn(directory);
        await using var first = await EmbeddedMember.StartAsync(options);
        var second = OptionsIn(directory);
        second.ListenPeerUrls = options.ListenPeerUrls;

        var error = await Assert.ThrowsAsync<IOException>(() => EmbeddedMember.StartAsync(second));

        Assert.Contains($"ListenPeerUrls: {options.ListenPeerUrls}", error.Message, StringComparison.Ordinal);
        second.ListenPeerUrls = $"http://127.0.0.1:{FreePorts.Take()}";
        second.DataDirectory = directory.Child("other");
        await using var third = await EmbeddedMember.StartAsync(second); // The failed start released its client port.
        await third.Ready;
    }

    [Fact]
    public async Task Data_survives_a_restart()
    {
        using var directory = new TemporaryDirectory();
        var options = OptionsIn(directory);
        await using (var member = await EmbeddedMember.StartAsync(options))
        {
            using var client = new NetcdClient(member.Endpoints); // The request waits until the member is serving.
            await client.Keys.SetAsync("/a", "1");
            Assert.True(await member.IsHealthyAsync());
            Assert.True(member.IsLeader);
        }

        await using var again = await EmbeddedMember.StartAsync(options);
        using var reader = new NetcdClient(again.Endpoints);
        Assert.Equal("1", await reader.Keys.FindValueAsync("/a"));
        await again.StopAsync();
        Assert.True(again.Completion.IsCompletedSuccessfully);
        Assert.False(await again.IsHealthyAsync());
        await again.DisposeAsync(); // Disposed again at the end of the test, which must be harmless.
    }

    [Theory]
    [InlineData(true, "took too long", "start time =")]
    [InlineData(false, "start time =", "took too long")]
    public async Task Each_threshold_of_slow_requests_has_its_own_line(bool isApplySlow, string expected, string unexpected)
    {
        using var directory = new TemporaryDirectory();
        using var log = new RecordingLog();
        var options = OptionsIn(directory);
        options.WarningApplyDuration = isApplySlow ? TimeSpan.FromTicks(1) : TimeSpan.MaxValue;
        options.WarningUnaryRequestDuration = isApplySlow ? TimeSpan.MaxValue : TimeSpan.FromTicks(1);
        await using (var member = await EmbeddedMember.StartAsync(options, log))
        {
            using var client = new NetcdClient(member.Endpoints);
            await client.Keys.SetAsync("/a", "1");
            await Poll.UntilLoggedAsync("PUT /v2/keys", () => log.All);
        }

        Assert.Equal((true, false), (log.Has(expected), log.Has(unexpected)));
    }

    [Theory]
    [InlineData("", "https://app.example", HttpStatusCode.Forbidden)]
    [InlineData("https://other.example, https://app.example/", "https://app.example", HttpStatusCode.Created)]
    [InlineData("*", "https://app.example", HttpStatusCode.Created)]
    [InlineData("", "http://store.example:2379", HttpStatusCode.Created)]
    public async Task A_web_page_may_write_only_from_a_listed_origin_or_an_own_name(string cors, string origin, HttpStatusCode expected)
    {
        using var directory = new TemporaryDirectory();
        var options = OptionsIn(directory);
        (options.Cors, options.AdvertiseClientUrls) = (cors, "http://store.example:2379");
        await using var member = await EmbeddedMember.StartAsync(options);
        using var http = new HttpClient { Timeout = Poll.Deadline };
        using var request = new HttpRequestMessage(HttpMethod.Put, new Uri(member.Endpoints[0], "/v2/keys/a?value=1"))
        {
            Headers = { { "Origin", origin }, { "Host", "store.example:2379" } },
        };

        using var response = await http.SendAsync(request);

        Assert.Equal(expected, response.StatusCode);
    }

    private static EmbeddedTls WithoutKey()
    {
        using var directory = new TemporaryDirectory();
        using var authority = new TestAuthority("authority", directory.Path);
        return new EmbeddedTls { Certificate = X509Certificate2.CreateFromPem(authority.Pem) };
    }

    private static EmbeddedMemberOptions OptionsIn(TemporaryDirectory directory) => new()
    {
        DataDirectory = directory.Child("data"),
        ListenClientUrls = $"http://127.0.0.1:{FreePorts.Take()}",
        ListenPeerUrls = $"http://127.0.0.1:{FreePorts.Take()}",
    };
}
