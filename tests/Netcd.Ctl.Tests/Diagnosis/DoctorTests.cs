using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Netcd.Client;
using Netcd.Ctl.Tests.Differential;
using Netcd.Ctl.Tools.Diagnosis;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Diagnosis;

/// <summary>Tests that <c>doctor</c> diagnoses a cluster's problems and suggests fixes.</summary>
[Trait("Tier", "Integration")]
public sealed class DoctorTests
{
    private const int ExitHealthy = 0;
    private const int ExitUnhealthy = 5;

    private static readonly ServerProgram Server = ServerProgram.Netcd(typeof(DoctorTests).Assembly);

    private static string DeadEndpoint => $"http://127.0.0.1:{FreePorts.Take()}";

    [Fact]
    public async Task A_healthy_member_has_no_findings()
    {
        using var member = new MockMember
        {
            Metrics = "etcd_server_has_leader 1\netcd_disk_wal_fsync_duration_seconds_sum "
                + "0.1\netcd_disk_wal_fsync_duration_seconds_count 100\n",
        };

        var result = await Netcdctl.RunAtAsync(member.Url, "doctor");

        Assert.Equal(ExitHealthy, result.ExitCode);
        Assert.EndsWith("The cluster is healthy.\n", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd")]
    [InlineData("netcd")]
    public async Task A_real_member_has_no_fault(string program)
    {
        using var directory = new TemporaryDirectory();
        using var server = await ServerProcess.StartAsync(
            program == "etcd" ? ServerProgram.Etcd : Server, new ServerOptions { DataDir = directory.Path });

        var result = await Netcdctl.RunAtAsync(server.Options.ClientUrl, "doctor");

        Expect(result, ExitHealthy, "ok", "Member n1 responds at ");
        Assert.DoesNotContain("fault", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"2027-01-01T00:00:00.000Z\"", "", ExitHealthy, "ok", "2 of 2 members are healthy")]
    [InlineData("null", "", ExitUnhealthy, "fault", "Member two (b2) is down: the cluster does not reach it, and member a1 responds at")]
    [InlineData(null, "1", ExitHealthy, "ok", "Member two (b2) is not checked: member a1 responds at")]
    [InlineData(null, "", ExitHealthy, "warning", "1 of 2 members are healthy, and 1 not checked; writes need 2")]
    [InlineData(null, "0", ExitUnhealthy, "fault", "1 of 2 members are healthy; writes need 2")]
    public async Task The_cluster_says_whether_a_member_runs_at_whose_URL_another_responds(
        string? reachableSince, string activePeer, int exitCode, string level, string text)
    {
        using var member = new MockMember();
        member.Members = [MockMember.Member("a1", "one", member.Url), MockMember.Member("b2", "two", member.Url)];
        member.Metrics = activePeer.Length > 0 ? $"etcd_network_active_peers{{Local=\"a1\",Remote=\"b2\"}} {activePeer}\n" : "";
        if (reachableSince is not null)
        {
            member.Status = $$"""
                {"self":{"id":"a1","servesV3":false},
                "members":[{"id":"a1","reachableSince":"2027-01-01T00:00:00.000Z"},{"id":"b2","reachableSince":{{reachableSince}}}]}
                """;
        }

        Expect(await Netcdctl.RunAtAsync(member.Url, "doctor"), exitCode, level, text);
    }

    [Fact]
    public async Task A_member_behind_a_load_balancer_is_checked_at_an_endpoint_of_its_own()
    {
        using var first = new MockMember();
        using var second = new MockMember("b2");
        second.Members = first.Members = [MockMember.Member("a1", "one", first.Url), MockMember.Member("b2", "two", first.Url)];

        var result = await Netcdctl.RunAtAsync($"{first.Url},{second.Url}", "doctor");

        Expect(result, ExitHealthy, "ok", $"Member two responds at {second.Url}");
    }

    [Fact]
    public async Task A_refused_connection_is_a_fault() => Expect(
        await Netcdctl.RunAtAsync(DeadEndpoint, "doctor"),
        ExitUnhealthy,
        "fault",
        "Nothing listens there. Start the member, or check its --listen-client-urls. Runbook: runbooks.md#netcdmemberdown");

    [Theory]
    [InlineData("http", true, "It speaks TLS. Use https://127.0.0.1:")]
    [InlineData("https", false, "signed by an unknown CA. Give that CA's certificate with --cacert")]
    [InlineData("https", true, "The certificate of member default ends in 4 days")]
    public async Task A_wrong_scheme_or_an_untrusted_or_expiring_certificate_is_reported(string scheme, bool isTrusted, string advice)
    {
        using var certificates = new CertificateFolder();
        var expiring = certificates.Authority.Issue("short", new CertificateSpec { NotAfter = DateTimeOffset.UtcNow.AddDays(5) });
        using var directory = new TemporaryDirectory();
        using var server = await ServerProcess.StartAsync(Server, new ServerOptions
        {
            DataDir = directory.Path,
            Name = "default",
            ClientTls = certificates.Authority.ClientOptions(client: null),
            Extra = ["--cert-file", expiring.CertFile, "--key-file", expiring.KeyFile],
        });
        string[] trust = isTrusted ? ["--ca-file", certificates.Authority.File] : [];

        var result = await Netcdctl.RunAtAsync($"{scheme}://127.0.0.1:{server.Options.ClientPort}", [.. trust, "doctor"]);

        var isWarning = scheme == "https" && isTrusted;
        Expect(result, isWarning ? ExitHealthy : ExitUnhealthy, isWarning ? "warning" : "fault", advice);
    }

    [Theory]
    [InlineData("expired", "Its certificate is not valid now")]
    [InlineData("foreign", "Its certificate is not valid for 127.0.0.1")]
    [InlineData("strict", "It requires a client certificate. Give one with --cert and --key")]
    public async Task A_certificate_rejected_by_either_side_is_a_fault(string server, string advice)
    {
        using var certificates = new CertificateFolder();
        var (_, options) = ServerSetup.FromName("TLS", certificates).Servers.Single(entry => entry.Key == server);
        using var directory = new TemporaryDirectory();
        using var running = await ServerProcess.StartAsync(ServerProgram.Etcd, options with { DataDir = directory.Path });

        Expect(await Netcdctl.RunAtAsync(options.SecureClientUrl, "--ca-file", certificates.Authority.File, "doctor"),
            ExitUnhealthy, "fault", advice);
    }

    [Theory]
    [InlineData(5, "warning", "The client certificate of this command ends in 4 days")]
    [InlineData(-1, "fault", "The client certificate of this command has expired on")]
    public async Task The_certificate_of_the_command_itself_is_checked(int days, string level, string text)
    {
        using var certificates = new CertificateFolder();
        var now = DateTimeOffset.UtcNow;
        var own = certificates.Authority.Issue("own", new CertificateSpec { NotBefore = now.AddDays(-2), NotAfter = now.AddDays(days) });

        var result = await Netcdctl.RunAtAsync(
            $"https://127.0.0.1:{FreePorts.Take()}", "--cert-file", own.CertFile, "--key-file", own.KeyFile, "doctor");

        Expect(result, ExitUnhealthy, level, text);
    }

    [Theory]
    [InlineData("netcd_certificate_expiry_timestamp_seconds{file=\"peer.pem\"} 8.64e+04", "fault", "has expired on 1970-01-02: peer.pem")]
    [InlineData("netcd_guard_active{action=\"refuse\",guard=\"connection_memory\"} 1", "fault", "one has too little memory for another")]
    [InlineData("netcd_guard_active{action=\"refuse\",guard=\"request_memory\"} 1", "warning", "guard request_memory")]
    [InlineData("netcd_guard_active{action=\"delay\",guard=\"busy_pool\"} 1", "ok", "timed out work: guard busy_pool")]
    [InlineData("netcd_backup_is_unreachable 1", "warning", "Member one cannot use its --backup-url")]
    public async Task What_would_fail_only_later_is_reported(string metric, string level, string text)
    {
        using var member = new MockMember { Metrics = $"{metric}\n" };

        Expect(await Netcdctl.RunAtAsync(member.Url, "doctor"), level == "fault" ? ExitUnhealthy : ExitHealthy, level, text);
    }

    [Theory]
    [InlineData("", "", "ok", "The settings of one, two were not compared")]
    [InlineData("\"bcrypt-cost\":\"10\"", "", "warning", "The settings of two were not compared")]
    [InlineData("\"bcrypt-cost\":\"10\"", "\"bcrypt-cost\":\"4\"", "warning", "differ in --bcrypt-cost: 10 at one; 4 at two")]
    public async Task Settings_are_compared_or_said_not_to_be(string first, string second, string level, string text)
    {
        using var one = new MockMember { Status = StatusOf(first) };
        using var two = new MockMember("b2") { Status = StatusOf(second) };
        one.Members = two.Members =
            [MockMember.Member(one.Id, "one", one.Url), MockMember.Member(two.Id, "two", two.Url, "http://127.0.0.1:2381")];

        var result = await Netcdctl.RunAtAsync(one.Url, "doctor");

        Expect(result, ExitHealthy, level, text);
        Assert.Equal(second.Length == 0, result.Output.Contains("not compared", StringComparison.Ordinal));

        static string StatusOf(string settings) =>
            """{"members":[],"self":{"netcdVersion":"1.0.0","commit":"abc","servesV3":false,"settings":{""" + settings + "}}}";
    }

    [Fact]
    public async Task The_look_at_a_certificate_is_no_connection_that_a_member_rejects()
    {
        using var certificates = new CertificateFolder();
        using var pair = X509Certificate2.CreateFromPemFile(certificates.Good.CertFile, certificates.Good.KeyFile);
        using var listener = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        listener.Start();
        var fetch = PresentedCertificate.FetchAsync(
            new NetcdClientOptions { Certificate = pair, ConnectTimeout = TimeSpan.FromMinutes(1) },
            new Uri($"https://{listener.LocalEndpoint}"));

        using var connection = await listener.AcceptTcpClientAsync();
        await using var tls = new SslStream(connection.GetStream());
        await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
        {
            ServerCertificate = pair,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented?.GetCertHashString() == pair.Thumbprint,
        });

        Assert.True(tls.IsMutuallyAuthenticated);
        Assert.NotNull(await fetch);
    }

    [Fact]
    public async Task HTTPS_to_a_plaintext_member_is_a_fault()
    {
        using var member = new MockMember();

        var result = await Netcdctl.RunAtAsync(member.Url.Replace("http", "https", StringComparison.Ordinal), "doctor");

        Expect(result, ExitUnhealthy, "fault", $"It speaks no TLS. Use {member.Url}");
    }

    [Fact]
    public async Task A_member_that_repairs_itself_at_its_start_is_recognized()
    {
        using var member = new MockMember { IsHeldUp = true };

        var result = await Netcdctl.RunAtAsync(member.Url, "doctor");

        Expect(result, ExitUnhealthy, "fault", "it repairs damaged files");
        Assert.Contains("runbooks.md#netcdfilesdamaged", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_member_of_three_down_is_reported_with_the_failure_tolerance()
    {
        using var member = new MockMember();
        using var second = new MockMember("b2");
        var down = DeadEndpoint;
        member.Members = [MockMember.Member("a1", "one", member.Url), MockMember.Member("b2", "two", second.Url),
            MockMember.Member("c3", "three", down)];

        var result = await Netcdctl.RunAtAsync(member.Url, "doctor");

        Expect(result, ExitUnhealthy, "fault", $"Member three: {down} does not respond");
        Expect(result, ExitUnhealthy, "warning", "2 of 3 members are healthy; 0 more may fail");
    }

    [Fact]
    public async Task A_member_that_is_down_is_reported_once_even_if_it_is_an_endpoint()
    {
        using var member = new MockMember();
        var down = DeadEndpoint;
        member.Members = [MockMember.Member("a1", "one", member.Url), MockMember.Member("b2", "two", down)];

        var result = await Netcdctl.RunAtAsync($"{down},{member.Url}", "doctor");

        Assert.Equal(2, result.Output.Split(down).Length);
    }

    [Theory]
    [InlineData("etcd_server_has_leader 1", false)] // As under an alarm.
    [InlineData("etcd_server_has_leader 0", true)]
    [InlineData("", true)]
    public async Task Recover_is_named_only_if_no_member_reports_a_leader(string metrics, bool isNamed)
    {
        using var member = new MockMember { IsHealthy = false, Metrics = metrics };

        var result = await Netcdctl.RunAtAsync(member.Url, "doctor");

        Expect(result, ExitUnhealthy, "fault", "0 of 1 members are healthy; writes need 1");
        Assert.Equal(isNamed, result.Output.Contains("recover", StringComparison.Ordinal));
        Assert.Equal(isNamed, result.Output.Contains("netcdnoleader", StringComparison.OrdinalIgnoreCase));
    }

    [Fact]
    public async Task Two_members_of_three_down_is_reported_as_quorum_loss()
    {
        using var member = new MockMember { IsHealthy = false };
        member.Members = [MockMember.Member("a1", "one", member.Url), MockMember.Member("b2", "two", DeadEndpoint),
            MockMember.Member("c3", "three", DeadEndpoint)];

        var result = await Netcdctl.RunAtAsync(member.Url, "doctor");

        Expect(result, ExitUnhealthy, "fault", "0 of 3 members are healthy; writes need 2");
        Expect(result, ExitUnhealthy, "fault", "Member two: ");
        Expect(result, ExitUnhealthy, "fault", "Member three: ");
    }

    [Theory]
    [InlineData("", ExitUnhealthy, "It already counts toward the quorum.", "fault", "1 of 2 members are healthy; writes need 2")]
    [InlineData("b2", ExitHealthy, "No other one can be added before.", "ok", "1 of 1 members are healthy")]
    public async Task A_member_that_never_started_is_reported(string learner, int exitCode, string advice, string level, string majority)
    {
        using var member = new MockMember { Learner = learner };
        member.Members = [MockMember.Member("a1", "one", member.Url), MockMember.Member("b2", "", "")];

        var result = await Netcdctl.RunAtAsync(member.Url, "doctor");

        Expect(result, exitCode, "warning", "Member b2 was added and never started");
        Expect(result, exitCode, "warning", advice);
        Expect(result, exitCode, level, majority);
    }

    [Fact]
    public async Task Recover_is_named_although_a_standby_still_reports_its_last_leader()
    {
        using var standby = new MockMember { Learner = "a1", IsHealthy = false, Metrics = "etcd_server_has_leader 1" };
        standby.Members =
            [MockMember.Member("a1", "standby", standby.Url), MockMember.Member("b2", "voter", $"http://127.0.0.1:{FreePorts.Take()}")];

        Expect(await Netcdctl.RunAtAsync(standby.Url, "doctor"), ExitUnhealthy, "fault", "run \"netcdctl recover\"");
    }

    [Fact]
    public async Task Advertising_localhost_in_a_multi_host_cluster_is_a_fault()
    {
        using var member = new MockMember();
        using var second = new MockMember("b2");
        member.Members =
        [
            MockMember.Member("a1", "one", member.Url, "http://one.example:2380"),
            MockMember.Member("b2", "two", second.Url, "http://two.example:2380"),
        ];

        Expect(await Netcdctl.RunAtAsync(member.Url, "doctor"), ExitUnhealthy, "fault",
            $"Member one advertises {member.Url}, which is a different address on each machine");
    }

    [Fact]
    public async Task An_unreachable_advertised_client_URL_is_a_fault()
    {
        using var member = new MockMember();
        var wrong = DeadEndpoint;
        member.Members = [MockMember.Member("a1", "one", wrong)];

        Expect(await Netcdctl.RunAtAsync(member.Url, "doctor"), ExitUnhealthy, "fault",
            $"Member one responds at {member.Url}, but not where it sends clients: {wrong}");
    }

    [Theory]
    [InlineData(1, "ahead of")]
    [InlineData(-1, "behind")]
    public async Task Clock_skew_is_a_warning(int days, string direction)
    {
        using var member = new MockMember { ClockSkew = TimeSpan.FromDays(days) };

        var result = await Netcdctl.RunAtAsync(member.Url, "doctor");

        // One day, minus the response time.
        Assert.Matches($"warning  The clock of member one is 86[34]\\d\\d s {direction} this machine's", result.Output);
        Assert.Equal(ExitHealthy, result.ExitCode);
    }

    [Fact]
    public async Task A_member_without_metrics_is_not_said_to_be_checked()
    {
        using var member = new MockMember { Metrics = "" };

        var run = await Netcdctl.RunAtAsync(member.Url, "doctor");

        Assert.Contains("has sent no metrics, so its disk, files and quota are not checked", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("netcd_server_refuses_writes 1\netcd_server_has_leader 1", "fault", "Member one takes no writes: its disk is full")]
    [InlineData("netcd_server_refuses_writes 1\nnetcd_server_disk_failed 1", "fault", "Member one takes no writes: it cannot write db")]
    [InlineData("netcd_server_refuses_writes 0\netcd_server_has_leader 0", "fault", "Member one takes no writes: it has no leader")]
    [InlineData("etcd_server_has_leader 1\netcd_server_is_learner 1", "warning", "Member one still catches up")]
    [InlineData("etcd_server_has_leader 1\nnetcd_server_slow_disk 1", "fault", "Member one takes no writes: it waits for its disk")]
    [InlineData("etcd_server_has_leader 0\nnetcd_server_disk_stalled 1", "fault", "Member one takes no writes: its disk hangs")]
    [InlineData("", "fault", "Member one responds, but accepts no writes")]
    public async Task A_member_that_rejects_writes_is_reported_with_the_reason(string metrics, string level, string text)
    {
        using var member = new MockMember { IsHealthy = false, Metrics = metrics };

        Expect(await Netcdctl.RunAtAsync(member.Url, "doctor"), ExitUnhealthy, level, text);
    }

    [Theory]
    [InlineData("3", "ok", "Member one is a learner, and lacks 3 of the leader's entries")]
    [InlineData("1001", "warning", "Member one still catches up")]
    [InlineData("null", "warning", "Member one still catches up")]
    public async Task A_learner_is_fine_once_the_leader_reports_it_close_behind(string lag, string level, string text)
    {
        using var member = new MockMember
        {
            IsHealthy = false,
            Metrics = "etcd_server_has_leader 1\netcd_server_is_learner 1",
            Status = $$$"""{"members":[{"id":"a","lag":0},{"id":"b","lag":{{{lag}}}}],"self":{"id":"b","servesV3":false}}""",
        };

        Expect(await Netcdctl.RunAtAsync(member.Url, "doctor"), ExitUnhealthy, level, text); // The mock has no healthy voter.
    }

    [Theory]
    [InlineData(4997, "ok", "Member two is a learner, and lacks 3 of the leader's entries")]
    [InlineData(17, "warning", "Member two still catches up")]
    public async Task Under_an_etcd_leader_a_learner_is_judged_by_its_applied_index(int applied, string level, string text)
    {
        using var one = new MockMember("a1") { Metrics = "etcd_server_is_leader 1\netcd_server_proposals_committed_total 5000" };
        using var two = new MockMember("b2")
        {
            IsHealthy = false,
            Metrics = $"etcd_server_has_leader 1\netcd_server_is_learner 1\netcd_server_proposals_applied_total {applied}",
        };
        one.Members = [MockMember.Member("a1", "one", one.Url), MockMember.Member("b2", "two", two.Url)];

        Expect(await Netcdctl.RunAtAsync(one.Url, "doctor"), ExitHealthy, level, text); // It does not count as a voter.
    }

    [Fact]
    public async Task A_scrub_that_never_ends_is_a_fault()
    {
        using var member = new MockMember { Metrics = "netcd_disk_scrub_overdue 1" };

        var result = await Netcdctl.RunAtAsync(member.Url, "doctor");

        Assert.NotEqual(ExitHealthy, result.ExitCode);
        Assert.Contains("The scrub of member one fails or does not end", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "etcd_disk_wal_fsync_duration_seconds_sum 12\netcd_disk_wal_fsync_duration_seconds_count 100",
        "The disk of member one needs 120 ms per fsync on average")]
    [InlineData("netcd_disk_backend_wait_seconds 19", "Member one has waited 19 s for a commit to db")]
    [InlineData(
        "netcd_server_refuses_writes 0\nnetcd_data_size_in_bytes 9e+09\nnetcd_data_free_in_bytes 1e+09\netcd_server_quota_backend_bytes "
            + "2e+09",
        "The disk of member one has 1000 MB left, beside 9000 MB of its data")]
    [InlineData("netcd_disk_damaged 1\nnetcd_repair_in_progress 1", "Member one is repairing damaged files")]
    [InlineData(
        "etcd_mvcc_db_total_size_in_use_in_bytes 2e+09\nnetcd_page_cache_limit_in_bytes 3e+08",
        "The page cache of member one has room for 300 MB of the 2000 MB in its db")]
    [InlineData("netcd_repairs_last_day 1", "Member one has repaired damaged files")]
    [InlineData("netcd_server_slow_disk 1", "Member one has handed the leadership over")]
    [InlineData("netcd_client_limits_file_valid 1\nnetcd_client_limits_idle_rules 2", "has lines that probably limit nobody")]
    [InlineData("netcd_v2_memory_bytes 90\nnetcd_v2_memory_limit_bytes 100", "The v2 keys take 90 % of the memory")]
    public async Task A_slow_or_nearly_full_disk_is_a_warning(string metrics, string text)
    {
        using var member = new MockMember { Metrics = metrics };

        Expect(await Netcdctl.RunAtAsync(member.Url, "doctor"), ExitHealthy, "warning", text);
    }

    [Fact]
    public async Task Members_of_two_histories_are_named()
    {
        using var one = new MockMember("a1") { Metrics = "netcd_network_other_history{From=\"b2\",local=\"7-1\",remote=\"9-1\"} 1\n" };
        using var two = new MockMember("b2");
        one.Members = [MockMember.Member("a1", "one", one.Url), MockMember.Member("b2", "two", two.Url)];

        var result = await Netcdctl.RunAtAsync(one.Url, "doctor");

        Assert.Equal(ExitUnhealthy, result.ExitCode);
        Assert.Matches("one.* has history 7-1, and member .*two.* has 9-1", result.Output);
    }

    [Fact]
    public async Task A_difference_that_a_member_reports_is_a_fault()
    {
        using var one = new MockMember("a1") { Metrics = "netcd_hash_mismatch{To=\"b2\"} 1\n" };
        using var two = new MockMember("b2");
        one.Members = [MockMember.Member("a1", "one", one.Url), MockMember.Member("b2", "two", two.Url)];

        Expect(await Netcdctl.RunAtAsync(one.Url, "doctor"), ExitUnhealthy, "fault", "has other data than two");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public async Task A_second_process_that_a_member_refuses_is_a_fault(int isRefused)
    {
        using var one = new MockMember("a1") { Metrics = $"netcd_network_duplicate_peer{{From=\"b2\"}} {isRefused}\n" };
        using var two = new MockMember("b2");
        one.Members = [MockMember.Member("a1", "one", one.Url), MockMember.Member("b2", "two", two.Url)];

        var result = await Netcdctl.RunAtAsync(one.Url, "doctor");

        Assert.Equal(isRefused == 1 ? ExitUnhealthy : ExitHealthy, result.ExitCode);
        Assert.Equal(isRefused == 1, result.Output.Contains("A second process has the ID of member two", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Two_endpoints_with_the_ID_of_one_member_are_a_fault()
    {
        using var one = new MockMember("a1");
        using var two = new MockMember("b2");
        using var copy = new MockMember("b2");
        one.Members = two.Members = copy.Members = [MockMember.Member("a1", "one", one.Url), MockMember.Member("b2", "two", two.Url)];

        var result = await Netcdctl.RunAtAsync($"{one.Url},{two.Url},{copy.Url}", "doctor");

        Expect(result, ExitUnhealthy, "fault", $"{two.Url} and {copy.Url} are two processes with the ID of member b2");
    }

    [Fact]
    public async Task A_limits_file_that_would_stop_the_next_start_is_a_fault()
    {
        using var member = new MockMember { Metrics = "netcd_client_limits_file_valid 0" };

        Expect(await Netcdctl.RunAtAsync(member.Url, "doctor"), ExitUnhealthy, "fault", "so the member would start without limits");
    }

    [Fact]
    public async Task A_member_that_accepts_but_never_responds_is_a_fault()
    {
        using var silent = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        silent.Start();

        var result = await Netcdctl.RunAtAsync($"http://{silent.LocalEndpoint}", "--timeout", "300ms", "doctor");

        Expect(result, ExitUnhealthy, "fault", $"{silent.LocalEndpoint}"); // DoctorTimeoutTests has the advice for each step.
    }

    [Fact]
    public async Task Mixed_versions_are_a_warning()
    {
        using var member = new MockMember();
        using var second = new MockMember("b2") { Version = "3.3.27" };
        member.Members = [MockMember.Member("a1", "one", member.Url), MockMember.Member("b2", "two", second.Url)];

        Expect(
            await Netcdctl.RunAtAsync(member.Url, "doctor"), ExitHealthy, "warning", "The members have different versions: 3.4.23, 3.3.27");
    }

    [Fact]
    public async Task A_member_that_does_not_say_which_netcd_it_is_has_no_different_version()
    {
        using var member = new MockMember
        {
            Version = "2.3.8", // So that no gRPC is expected of the second.
            Status = """{"members":[],"self":{"netcdVersion":"0.2.0","commit":"abc","servesV3":false}}""",
        };
        using var second = new MockMember("b2") { Version = member.Version, Status = "{" };
        member.Members = [MockMember.Member("a1", "one", member.Url), MockMember.Member("b2", "two", second.Url)];

        var result = await Netcdctl.RunAtAsync(member.Url, "doctor");

        Assert.Contains("2 of 2 members are healthy", result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("different versions", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("b2")]
    [InlineData("a1")] // Both were started with the defaults, so they have the same ID.
    public async Task Endpoints_of_two_clusters_are_a_fault(string otherId)
    {
        using var member = new MockMember();
        using var other = new MockMember(otherId);

        Expect(
            await Netcdctl.RunAtAsync($"{member.Url},{other.Url}", "doctor"),
            ExitUnhealthy, "fault", $"{other.Url} belongs to another cluster than the endpoints before it");
    }

    [Fact]
    public async Task A_wrong_password_or_missing_permission_is_reported()
    {
        using var directory = new TemporaryDirectory();
        using var server = await ServerProcess.StartAsync(Server, new ServerOptions { DataDir = directory.Path });
        var url = server.Options.ClientUrl;
        foreach (var command in new[]
        {
            "user add root:right", "user add jo:right", "role add app", "role grant app --path /app* --read", "user grant jo --roles app",
            "role add guest", "role grant guest --path /open* --read", "auth enable",
        })
        {
            var done = await Netcdctl.RunV2AtAsync(url, command.Split(' '));
            Assert.True(done.ExitCode == 0, $"{command}: {done}");
        }

        Task<CtlResult> RunDoctorAsync(string user, params string[] key) =>
            Netcdctl.RunAtAsync(url, [.. user.Length > 0 ? ["--username", user] : Array.Empty<string>(), "doctor", .. key]);

        Assert.Equal(ExitHealthy, (await RunDoctorAsync("root:right")).ExitCode);
        Expect(await RunDoctorAsync("root:wrong"), ExitUnhealthy, "fault", "The password of user root is wrong");
        Expect(await RunDoctorAsync("jo:right"), ExitHealthy, "warning",
            "its roles may not read / Name a key that it may read: netcdctl --username jo doctor KEY");
        Expect(await RunDoctorAsync("jo:right", "/app/none"), ExitHealthy, "ok", "User jo may read /app/none");
        Expect(await RunDoctorAsync("jo:wrong", "/app/none"), ExitUnhealthy, "fault", "User jo is refused");
        Expect(await RunDoctorAsync("", "/app"), ExitUnhealthy, "fault", "A guest may not read /app Give a user");
    }

    [Fact]
    public async Task Findings_can_be_printed_as_JSON()
    {
        using var member = new MockMember { ClockSkew = TimeSpan.FromHours(1) };

        var result = await Netcdctl.RunAtAsync(member.Url, "--output", "json", "doctor");

        using var json = JsonDocument.Parse(result.Output);
        Assert.Equal("warning", json.RootElement.GetProperty("state").GetString());
        Assert.Contains(json.RootElement.GetProperty("findings").EnumerateArray(), finding =>
            finding.GetProperty("level").GetString() == "warning"
            && finding.GetProperty("advice").GetString()!.Contains("NTP", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_largest_prefixes_are_named_and_one_near_its_quota_gets_a_warning()
    {
        using var member = new MockMember
        {
            Metrics = """
                netcd_prefix_bytes{prefix="/a/"} 900
                netcd_prefix_keys{prefix="/a/"} 9
                netcd_prefix_limit_bytes{prefix="/a/"} 1000
                netcd_prefix_limit_keys{prefix="/a/"} 100
                """,
            Usage = """{"v2":[],"v3":[{"prefix":"/b/","keys":1,"bytes":4000000,"historyBytes":3000000}]}""",
        };

        var result = await Netcdctl.RunAtAsync(member.Url, "doctor");

        Expect(result, ExitHealthy, "warning", "Prefix /a/ uses 90 % of its quota of 1000 bytes");
        Expect(result, ExitHealthy, "ok", "The largest v3 prefixes: /b/ (4 MB, 75 % history)");
        Assert.DoesNotContain("100 keys", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_finding_that_has_an_alert_names_its_runbook()
    {
        using var member = new MockMember { Metrics = "netcd_client_limits_file_valid 0\n", ClockSkew = TimeSpan.FromHours(1) };

        var text = await Netcdctl.RunAtAsync(member.Url, "doctor");
        using var json = JsonDocument.Parse((await Netcdctl.RunAtAsync(member.Url, "--output", "json", "doctor")).Output);

        Expect(text, ExitUnhealthy, "fault", "name the line. Runbook: runbooks.md#netcdlimitsfileinvalid");
        Assert.Equal(
            ["runbooks.md#netcdlimitsfileinvalid"],
            json.RootElement.GetProperty("findings").EnumerateArray().Select(finding => finding.GetProperty("runbook").GetString())
                .Where(runbook => runbook != ""));
    }

    /// <summary>Asserts the exit code, and that a finding of this level contains the text in its message or its advice line.</summary>
    private static void Expect(CtlResult result, int exitCode, string level, string text)
    {
        var findings = result.Output.Replace("\n         ", " ", StringComparison.Ordinal).Split('\n');
        Assert.True(
            findings.Any(line => line.StartsWith(level, StringComparison.Ordinal) && line.Contains(text, StringComparison.Ordinal)),
            $"{text}\n{result}");
        Assert.Equal(exitCode, result.ExitCode);
    }
}
