using System.Net;
using Netcd.Server.Admission;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Auth;

public sealed class LimitsFileTests : IDisposable
{
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly RecordingLog _log = new();
    private readonly ClientTable _clients;

    public LimitsFileTests() => _clients = new ClientTable(periodTicks: 10, _clock, _log);

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData("group a", "a line begins with user, certificate, network or mode, not 'group'")]
    [InlineData("user requests=1", "'user' must be followed by its name")]
    [InlineData("user a rate=1", "'rate=1' is not requests=N")]
    [InlineData("user a requests=0", "requests must be a whole number from 1")]
    [InlineData("user a bytes=1.5MB", "bytes must be a whole number")]
    [InlineData("user a leases=1 leases=2", "leases is set twice")]
    [InlineData("user root", "user root is listed twice")]
    [InlineData("network 10.1", "'10.1' is neither an address nor a network")]
    [InlineData("certificate \"a b", "a quotation mark is not closed")]
    [InlineData("mode on", "write 'mode log' or 'mode enforce'")]
    public void A_bad_line_is_named(string line, string problem) => Assert.StartsWith(
        $"line 3: {problem}",
        Assert.Throws<FormatException>(() => LimitsFile.Parse($"\uFEFF# limits\r\nuser root\r\n{line}\r\n")).Message,
        StringComparison.Ordinal);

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
