using Netcd.Configuration;
using Netcd.Server.Options;

namespace Netcd.Tests.Configuration;

/// <summary>Tests etcd's flags for the v3 API, which is enabled by default.</summary>
public sealed class V3FlagsTests
{
    [Theory]
    [InlineData("", true)]
    [InlineData("--enable-v3=false", false)]
    [InlineData("--allow-v3-keys", false)] // The v3 keys must be left untouched.
    [InlineData("--allow-v3-keys --enable-v3", true)]
    public void The_v3_API_is_enabled_by_default(string flags, bool isOn)
    {
        Assert.Equal(isOn, Settings(flags) is not null);
        var shown = Assert.IsType<CommandLine.ShowSettings>(Read($"config {flags}")).Text;
        Assert.Contains($"\nenable-v3: {(isOn ? "true" : "false")} ", shown, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 300)]
    [InlineData("--auth-token-ttl=0", 300)]
    [InlineData("--auth-token-ttl=3600", 3600)]
    public void Tokens_have_the_given_TTL(string flags, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), Settings(flags)?.Options.TokenTtl);

    [Theory]
    [InlineData("--bcrypt-cost=4", 4, "")]
    [InlineData("--bcrypt-cost=3", 10, "so 10 is used")]
    [InlineData("--bcrypt-cost=32", 10, "so 10 is used")]
    [InlineData("--auth-call-roles=Compact=ops --auth-open-calls=Compact", 10, "does not restrict Compact")]
    [InlineData("--auth-token=jwt,sign-method=HS256,priv-key=k,tll=1m", 10, "the unknown option tll is ignored")]
    [InlineData("--auth-token=jwt,sign-method=HS256,priv-key=k --auth-token-ttl=9", 10, "does not apply to JWTs")]
    public void Authentication_flags_that_etcd_ignores_cause_a_warning(string flags, int cost, string warning)
    {
        Assert.Equal(cost, Settings(flags)?.Options.BcryptCost);
        var notes = string.Concat(Assert.IsType<CommandLine.RunServer>(Read(flags)).Notes);
        Assert.Equal(warning.Length == 0, notes.Length == 0);
        Assert.Contains(warning, notes, StringComparison.Ordinal);
    }

    [Fact]
    public void The_flags_are_not_validated_when_v3_is_disabled() =>
        Assert.Null(Settings("--enable-v3=false --quota-backend-bytes=much --auto-compaction-mode=never"));

    [Theory]
    [InlineData("", true)]
    [InlineData("--enable-grpc-gateway", true)]
    [InlineData("--enable-grpc-gateway=false", false)]
    public void The_JSON_gateway_is_enabled_by_default(string flags, bool hasGateway) =>
        Assert.Equal(hasGateway, Settings(flags)?.HasGateway);

    [Theory]
    [InlineData("", 0)]
    [InlineData("--quota-backend-bytes=8589934592", 8_589_934_592)]
    [InlineData("--quota-backend-bytes=8.589934592e+09", 8_589_934_592)] // As some tools write it.
    [InlineData("--quota-backend-bytes=-5", -1)]
    public void The_quota_is_parsed_as_in_etcd(string flags, long bytes) =>
        Assert.Equal(bytes, Member(flags).QuotaBytes);

    [Theory]
    [InlineData("", false, 0, true)]
    [InlineData("--compact-near-quota=off --auto-disarm=false", false, 0, false)]
    [InlineData("--compact-near-quota=0", true, 0, true)]
    [InlineData("--compact-near-quota=1000", true, 1000, true)]
    [InlineData("--compact-near-quota=1000 --enable-v3=false", false, 0, true)]
    public void A_full_store_compacts_only_on_request_and_disarms_by_default(string flags, bool compacts, long kept, bool disarms)
    {
        var member = Member(flags);

        Assert.Equal((compacts, kept, disarms), (member.CompactsNearQuota, member.RevisionsKeptNearQuota, member.DisarmsNoSpace));
    }

    [Theory]
    [InlineData("", 0, 0)]
    [InlineData("--auto-compaction-retention=8", 8 * 60, 0)]
    [InlineData("--auto-compaction-retention=30m", 30, 0)]
    [InlineData("--auto-compaction-mode=revision --auto-compaction-retention=1000", 0, 1000)]
    [InlineData("--auto-compaction-mode=revision --auto-compaction-retention=0", 0, 0)]
    [InlineData("--auto-compaction-mode=revision --auto-compaction-retention=1h", 0, 3_600_000_000_000)] // In effect, nothing is compacted.
    [InlineData("--auto-compaction-retention=", 0, 0)]
    [InlineData("--auto-compaction-retention=+8", 8 * 60, 0)]
    public void Auto_compaction_is_configured_as_in_etcd(string flags, int minutes, long revisions) => Assert.Equal(
        new CompactionRule(TimeSpan.FromMinutes(minutes), revisions), Member(flags).CompactionRule);

    [Theory]
    [InlineData("", int.MaxValue, 5, 7200, 20, 600)]
    [InlineData(
        "--max-concurrent-streams=7 --grpc-keepalive-min-time=1m --grpc-keepalive-interval=10ms --grpc-keepalive-timeout=2s "
        + "--experimental-watch-progress-notify-interval=3s",
        7, 60, 1, 2, 3)]
    [InlineData("--grpc-keepalive-min-time=0 --grpc-keepalive-interval=0 --grpc-keepalive-timeout=0", int.MaxValue, 300, 7200, 20, 600)]
    [InlineData("--watch-progress-notify-interval=8760h", int.MaxValue, 5, 7200, 20, 49 * 24 * 3600)]
    public void Keep_alive_and_progress_intervals_match_etcd(
        string flags, int streams, int clientPingSeconds, int pingSeconds, int timeoutSeconds, int progressSeconds)
    {
        var options = Settings(flags)!.Options; // The v3 API is enabled.
        Assert.Equal(streams, options.StreamsPerConnectionMax);
        Assert.Equal(
            [clientPingSeconds, pingSeconds, timeoutSeconds, progressSeconds],
            new[] { options.ClientPingIntervalMin, options.PingInterval, options.PingTimeout, options.ProgressInterval }
                .Select(static time => (int)time.TotalSeconds));
    }

    [Theory]
    [InlineData("--max-concurrent-streams=-1", "give a whole number up to 4294967295")]
    [InlineData("--grpc-keepalive-interval=long", "give a time such as 2h")]
    [InlineData("--quota-backend-bytes=much", "give a number of bytes")]
    [InlineData("--compact-near-quota=true", "give off, or the number of revisions to keep")]
    [InlineData("--compact-near-quota=-1", "give off, or the number of revisions to keep")]
    [InlineData("--auto-compaction-mode=never", "give periodic or revision")]
    [InlineData("--auto-compaction-retention=long", "give a time such as 8h")]
    [InlineData("--auto-compaction-mode=revision --auto-compaction-retention=-3", "a number of revisions")]
    [InlineData("--auto-compaction-mode=revision --auto-compaction-retention=1.5", "a number of revisions")]
    [InlineData("--auto-compaction-retention=-1h", "give a time such as 8h")]
    [InlineData("--auth-token=oauth", "give simple or jwt,")]
    [InlineData("--auth-token=jwt", "give one of RS256")]
    [InlineData("--auth-token=jwt,sign-method=none,priv-key=k", "give one of RS256")]
    [InlineData("--auth-token=jwt,sign-method=RS256", "give priv-key, or pub-key")]
    [InlineData("--auth-token=jwt,sign-method=HS256,pub-key=k", "give its file as priv-key")]
    [InlineData("--auth-token=jwt,sign-method=HS256,priv-key", "not name=value")]
    [InlineData("--auth-token=jwt,sign-method=HS256,priv-key=k,priv-key=l", "given twice")]
    [InlineData("--auth-token=jwt,sign-method=HS256,priv-key=k,ttl=300", "give a positive time")]
    [InlineData("--auth-token=jwt,sign-method=HS256,priv-key=k,ttl=-5m", "give a positive time")]
    [InlineData("--max-txn-ops=0", "give a whole number from 1")]
    public void An_invalid_value_is_rejected(string flags, string advice) => Assert.Contains(
        advice,
        Assert.Single(Assert.IsType<CommandLine.Invalid>(Read(flags)).Problems),
        StringComparison.Ordinal);

    [Fact]
    public void An_invalid_number_is_reported_under_the_name_that_was_given_with_exit_code_1()
    {
        var refused = Assert.IsType<CommandLine.Invalid>(Read("--max-txn-ops=x --experimental-watch-progress-notify-interval=y"));

        Assert.Equal(1, refused.ExitCode);
        Assert.Equal(
            [
                "--experimental-watch-progress-notify-interval: invalid value y (give a time such as 10m)",
                "--max-txn-ops: invalid value x (give a whole number from 1 to 536870911)",
            ],
            refused.Problems);
    }

    [Theory]
    [InlineData("Snapshot", "Snapshot=")]
    [InlineData("Scrub=ops,MemberAdd=ops", "MemberAdd=ops")]
    public void A_call_role_needs_a_role_and_a_call_that_can_be_granted(string value, string invalid) => Assert.Equal(
        $"--auth-call-roles: invalid value {invalid} (give CALL=ROLE, with a call of Snapshot,Compact,Defragment,Scrub)",
        Assert.Single(Assert.IsType<CommandLine.Invalid>(Read($"--auth-call-roles={value}")).Problems));

    [Fact]
    public void Call_roles_add_up_and_are_compared_in_any_order_without_their_names()
    {
        Assert.Equal(["a", "b"], Settings("--auth-call-roles=Scrub=a,Compact=c --auth-call-roles=Scrub=b")!.Options.RolesOf("Scrub"));
        Assert.Equal("none", Compared(""));
        Assert.Matches("^roles [0-9a-f]{4}$", Compared("Scrub=monitor"));
        Assert.Equal(Compared("Scrub=a,Compact=b"), Compared("Compact=b,Scrub=a"));
        Assert.NotEqual(Compared("Scrub=a,Compact=b"), Compared("Scrub=b,Compact=a"));

        static string Compared(string value)
        {
            var settings = Assert.IsType<CommandLine.RunServer>(Read($"--auth-call-roles={value}")).Settings;
            return ComparedSettings.Of(settings, settings.V3?.Options, limits: null)["auth-call-roles"];
        }
    }

    [Theory]
    [InlineData("", 100, 300)]
    [InlineData("--enable-v3=false --warning-apply-duration=1s --warning-unary-request-duration=2s", 1000, 2000)]
    [InlineData("--experimental-warning-apply-duration=0s --experimental-warning-unary-request-duration=0s", 0, 300)] // As in etcd.
    [InlineData("--warning-unary-request-duration=1ns", 100, 0)]
    public void The_thresholds_for_slow_requests_hold_for_both_APIs(string flags, int applyMs, int unaryMs) => Assert.Equal(
        (TimeSpan.FromMilliseconds(applyMs), TimeSpan.FromMilliseconds(unaryMs)),
        (Member(flags).WarningApplyDuration, Member(flags).WarningUnaryDuration));

    [Theory]
    [InlineData("--warning-apply-duration=soon", "a time such as 100ms")]
    [InlineData("--experimental-warning-unary-request-duration=5x", "a time such as 300ms")]
    public void An_invalid_threshold_stops_the_start(string flag, string advice) =>
        Assert.Contains(advice, Assert.Single(Assert.IsType<CommandLine.Invalid>(Read(flag)).Problems), StringComparison.Ordinal);

    [Theory]
    [InlineData("--client-cert-auth", false)]
    [InlineData("--listen-metrics-urls=http://127.0.0.1:2381", false)]
    [InlineData("--client-cert-auth --listen-metrics-urls=http://127.0.0.1:2381", true)]
    public void A_plain_metrics_port_is_more_open_than_keys_behind_certificates(string flags, bool isOpen) =>
        Assert.Equal(isOpen, Assert.IsType<CommandLine.RunServer>(Read(flags)).Settings.HasOpenMetrics);

    private static MemberOptions Member(string flags) => Assert.IsType<CommandLine.RunServer>(Read(flags)).Settings.Member;

    private static V3Settings? Settings(string flags) => Assert.IsType<CommandLine.RunServer>(Read(flags)).Settings.V3;

    private static CommandLine Read(string flags) => CommandLine.Read(
        flags.Split(' ', StringSplitOptions.RemoveEmptyEntries), new Dictionary<string, string>(), _ => false);
}
