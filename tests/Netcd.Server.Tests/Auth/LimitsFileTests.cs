using System.Net;
using Netcd.Server.Admission;
using Netcd.Server.Scheduling;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Auth;

public sealed class LimitsFileTests : IDisposable
{
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly RecordingLog _log = new();
    private readonly ClientTable _clients;

    public LimitsFileTests() => _clients = new ClientTable(periodTicks: 10, DedicatedThreads.Instance, _clock, _log);

    [Theory]
    [InlineData("/team/:", true)]
    [InlineData("/team/.*", true)]
    [InlineData("^/team/", true)]
    [InlineData("`/team/`", true)]
    [InlineData("/${TEAM}/", true)]
    [InlineData("/<team>/", true)]
    [InlineData("/team/keys=0", true)]
    [InlineData("team:", false)]
    [InlineData("com.example.", false)]
    [InlineData("/registry/example.com/system:node/", false)]
    [InlineData("/env=prod/*", false)]
    public void A_prefix_with_stray_punctuation_gets_a_warning(string prefix, bool warns) =>
        Assert.Equal(warns, LimitsFile.Parse($"prefix {prefix}").FindIdleRules(hasCertificates: false).Any());

    [Theory]
    [InlineData("# ours\n\nUSER \"a\"  bytes=1Ki\nmode enforce\n", true)]
    [InlineData("user a bytes=1025", false)]
    [InlineData("user b bytes=1024", false)]
    [InlineData("user a bytes=1024\nprefix /a/ keys=1", false)]
    [InlineData("user a bytes=1024\nmode log", false)]
    public void A_fingerprint_depends_only_on_the_meaning(string text, bool isSame) =>
        Assert.Equal(isSame, LimitsFile.Parse(text).ComputeFingerprint() == LimitsFile.Parse("user a bytes=1024").ComputeFingerprint());

    [Theory]
    [InlineData("prefix /a/\nprefix /a/*", "line 2: prefix /a/ is listed twice")]
    [InlineData("prefix a\nprefix /b/ label=a", "line 2: two prefixes have the label a")]
    public void Prefixes_and_their_labels_are_unique(string text, string problem) =>
        Assert.Equal(problem, Assert.Throws<FormatException>(() => LimitsFile.Parse(text)).Message);

    [Fact]
    public void A_prefix_with_a_wildcard_gets_a_warning() => Assert.StartsWith(
        "line 2: prefix /a/*/b matches only",
        Assert.Single(LimitsFile.Parse("prefix /a/* keys=1\nprefix /a/*/b keys=1").FindIdleRules(hasCertificates: false)),
        StringComparison.Ordinal);

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData("group a", "a line begins with user, certificate, network, prefix or mode, not 'group'")]
    [InlineData("user requests=1", "'user' must be followed by its name")]
    [InlineData("user a rate=1", "'rate=1' is not requests=N")]
    [InlineData("user a requests=0", "requests must be a whole number from 1")]
    [InlineData("user a bytes=1,5MB", "bytes must be at least 1 per second")]
    [InlineData("user a bytes=9999999999999999999999999GiB", "bytes must be")]
    [InlineData("user a bytes=", "bytes must be")]
    [InlineData("user a requests=1.5", "requests must be a whole number")]
    [InlineData("user a requests=1.000", "requests must be a whole number")]
    [InlineData("user a requests=30/min", "requests must be a whole number")]
    [InlineData("user a requests=1 000", "'000' is not requests=N")]
    [InlineData("user a requests=1MB", "requests must be a whole number")]
    [InlineData("user a watches=3/s", "watches must be a whole number")]
    [InlineData("user a requests=1 rate=1", "'rate=1' is not requests=N")]
    [InlineData("certificate CN=a request=1", "'request=1' is not requests=N")]
    [InlineData("certificate CN=a 200", "'200' is not requests=N")]
    [InlineData("user a leases=1 leases=2", "leases is set twice")]
    [InlineData("user root", "user root is listed twice")]
    [InlineData("network 10.1", "'10.1' is neither an address nor a network")]
    [InlineData("certificate \"a b", "a quotation mark is not closed")]
    [InlineData("prefix bytes=1", "'prefix' must be followed by the start of the keys")]
    [InlineData("prefix /a/ requests=1", "'requests=1' is not bytes=N, keys=N or label=NAME")]
    [InlineData("prefix /a/ bytes=1MB/s", "bytes must be a size")]
    [InlineData("prefix /a/ keys=1.5", "keys must be a whole number")]
    [InlineData("prefix /a/ label=", "a label has only letters")]
    [InlineData("mode on", "write 'mode log' or 'mode enforce'")]
    public void A_bad_line_is_named(string line, string problem) => Assert.StartsWith(
        $"line 3: {problem}",
        Assert.Throws<FormatException>(() => LimitsFile.Parse($"\uFEFF# limits\r\nuser root\r\n{line}\r\n")).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("user a bytes=10Mi requests=3/s", "user a requests=3 bytes=10485760")]
    [InlineData("user a bytes=1.5MB/s, watches=1_000", "user a bytes=1500000 watches=1000")]
    [InlineData("user a bytes = 2 KiB / s requests= 600/min leases =1.5k", "user a requests=10 bytes=2048 leases=1500")]
    [InlineData("user a bytes=2147483647gib", "user a bytes=2305843008139952128")]
    [InlineData("PREFIX /a/* keys=10k, bytes = 1.5 GB label=a-1", "prefix /a/ bytes=1500000000 keys=10000 label=a-1")]
    [InlineData("prefix '/my app/'", "prefix /my app/ is only measured")]
    [InlineData("prefix * keys=0", "prefix * keys=0")]
    [InlineData("user requests requests=1", "user requests requests=1")]
    [InlineData("user o'brien # the users' limit", "user o'brien has no limits")]
    [InlineData("user \u201cmy app\u201d", "user my app has no limits")]
    [InlineData("network 010.000.008.09", "network 10.0.8.9/32 has no limits")]
    [InlineData("network 10.2.3.4/16", "network 10.2.0.0/16 has no limits")]
    public void A_line_is_understood_as_it_is_meant(string line, string understood)
    {
        var file = LimitsFile.Parse(line);

        Assert.Equal([$"line 1: {understood}"], file.Describe());
        Assert.Empty(file.FindIdleRules(hasCertificates: true));
    }

    [Theory]
    [InlineData("certificate 'my app'", "my app")]
    [InlineData("certificate CN=app", "app")]
    [InlineData("certificate CN=app", "CN=app")] // A name may really be so.
    [InlineData("certificate subject=O = my team, CN = my app", "my app")]
    [InlineData("certificate \"CN=Acme\\, Inc.,O=team\"", "Acme, Inc.")]
    [InlineData("certificate /O=team/CN=system:node:a", "system:node:a")]
    [InlineData("certificate *.example.com", "*.example.com")]
    [InlineData("certificate *", "app")]
    [InlineData("user *", "app")]
    [InlineData("network *", "app")]
    [InlineData("network ::ffff:10.0.0.0/120", "app")]
    [InlineData("network 010.000.000.010", "app")]
    public void A_line_limits_the_client_that_is_meant(string line, string certificate)
    {
        Apply($"{line} requests=2");

        Assert.Equal(2, Admitted(From("10.0.0.10", user: "u", certificate)));
    }

    [Theory]
    [InlineData("user app-*", "only a lone * is a wildcard")]
    [InlineData("user a,b", "a line of its own")]
    [InlineData("user a:", "this punctuation")]
    [InlineData("user 'a", "this punctuation")]
    [InlineData("user a\u200b", "invisible character")]
    [InlineData("user 10.0.0.1", "write 'network'")]
    [InlineData("user m\uFFFDller", "not saved as UTF-8")]
    [InlineData("prefix /m\uFFFDller/", "not saved as UTF-8")]
    [InlineData("user CN=a", "write 'certificate'")]
    [InlineData("certificate O=team", "has no CN")]
    [InlineData("certificate client.pem", "is a file")]
    [InlineData("network 0.0.0.0", "write 'network *'")]
    [InlineData("network 10.0.0.0/8\nnetwork 10.1.0.0/16", "line 1 matches first")]
    [InlineData("network 10.0.0.10\nnetwork 10.0.0.010", "line 1 matches first")]
    [InlineData("certificate a\ncertificate 'a'", "line 1 matches first")]
    [InlineData("user *\nuser a", "line 1 matches first")]
    public void A_line_that_limits_nobody_gets_a_warning_and_does_not_stop_the_start(string text, string warning)
    {
        Apply(text);
        Apply(text);

        Assert.Contains(warning, Assert.Single(LimitsFile.Parse(text).FindIdleRules(hasCertificates: true)), StringComparison.Ordinal);
    }

    [Fact]
    public void The_first_matching_rule_counts_and_a_network_shares_its_limit()
    {
        Apply("USER root # exempt\ncertificate \"my app\" Requests=1\nnetwork 10.0.0.0/8 requests=2");

        Assert.Equal(5, Admitted(From("10.0.0.1", user: "root")));
        Assert.Equal(1, Admitted(From("10.0.0.1", certificate: "my app")));
        Assert.Equal((2, 0), (Admitted(From("::ffff:10.0.0.1")), Admitted(From("10.0.0.2"))));
        Assert.Equal(5, Admitted(From("11.0.0.1")));
        Assert.Equal(5, Admitted(From("10.0.0.1") with { IsMetered = false }));
        _clock.Advance(TimeSpan.FromSeconds(0.5));
        Assert.Equal(1, Admitted(From("10.0.0.2")));
        Assert.Equal(1, _log.Count("address 10.0.0.1 is refused: limit requests=2 of network 10.0.0.0/8"));
    }

    [Fact]
    public void Later_requests_pay_for_a_large_response()
    {
        Apply("network 10.0.0.1 bytes=1KB");
        From("10.0.0.1").CountResponse(bytes: 3500);

        _clock.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal("etcdserver: too many requests: limit bytes=1000 of network 10.0.0.1/32", From("10.0.0.1").Admit([], bytes: 1));
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(From("10.0.0.1").Admit([], bytes: 1_000_000));
    }

    [Fact]
    public void The_mode_log_refuses_nothing_and_a_reload_keeps_the_watches()
    {
        Apply("mode log\nuser a requests=1 watches=1");
        var from = From("10.0.0.1", user: "a");
        Assert.Equal(5, Admitted(from));
        Assert.Null(from.AdmitWatch());
        Assert.Equal(1, _log.Count("user a is served only because of 'mode log': limit requests=1 of user a"));

        Apply("user a watches=1");

        Assert.NotNull(From("10.0.0.1", user: "a").AdmitWatch());
        from.EndWatch();
        Assert.Null(From("10.0.0.1", user: "a").AdmitWatch());
    }

    [Fact]
    public void The_mode_log_runs_up_no_debt_and_a_lowered_limit_inherits_none()
    {
        Apply("mode log\nuser a bytes=1KB\nuser b requests=2000");
        var (reader, flood) = (From("10.0.0.1", user: "a"), From("10.0.0.1", user: "b"));
        for (var i = 0; i < 2000; i++)
        {
            reader.CountResponse(bytes: 500);
            flood.Admit([], bytes: 0);
        }

        _clock.Advance(TimeSpan.FromSeconds(0.5));
        reader.Admit([], bytes: 0);
        Assert.Equal(0, _clients.Limits.ExcessesOf(LimitKind.Bytes));
        Apply("user b requests=3");
        Assert.Equal(3, Admitted(flood));
    }

    private static int Admitted(Requester from) => Enumerable.Range(0, 5).Count(_ => from.Admit([], bytes: 0) is null);

    private void Apply(string text) => _clients.Limits.Apply(LimitsFile.Parse(text));

    private Requester From(string address, string? user = null, string? certificate = null) =>
        _clients.Identify(user, certificate, new IPEndPoint(IPAddress.Parse(address), 1), isMetered: true);
}
