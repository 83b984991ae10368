using System.Text.Json.Nodes;
using Netcd.Configuration;
using Netcd.TestKit.Processes;
using Netcd.Tests.Tls;

namespace Netcd.Tests.Configuration;

public sealed class CommandLineTests
{
    public static TheoryData<string, int, string> Rejected => new()
    {
        // Flags that cannot be parsed.
        { "--bogus", 2, "flag provided but not defined: -bogus (see netcd --help)" },
        { "--name", 2, "flag needs an argument: -name (write -name value or -name=value)" },
        {
            "--heartbeat-interval x", 2,
            "invalid value \"x\" for flag -heartbeat-interval: parse error (give a whole number from 0 to 2147483647)"
        },
        {
            "--snapshot-count -1", 2,
            "invalid value \"-1\" for flag -snapshot-count: parse error " +
            "(give a whole number from 0 to 18446744073709551615)"
        },
        {
            "--initial-cluster-state foo", 2,
            "invalid value \"foo\" for flag -initial-cluster-state: invalid value (give new or existing)"
        },
        { "--dialect 3.8", 2, "invalid value \"3.8\" for flag -dialect: invalid value (give 3.7, 3.6, 3.5, 3.4 or 2.3)" },
        {
            "--log-level loud", 2,
            "invalid value \"loud\" for flag -log-level: invalid value " +
            "(give debug, info, warn, error, panic or fatal)"
        },
        { "--debug=maybe", 2, "invalid boolean value \"maybe\" for -debug: parse error (give true or false)" },
        {
            "--cors foo", 2,
            "invalid value \"foo\" for flag -cors: foo is no origin " +
            "(give * or origins such as http://example.com, separated by commas)"
        },
        {
            "--listen-peer-urls ftp://a:1", 2,
            "invalid value \"ftp://a:1\" for flag -listen-peer-urls: URL scheme must be http, https, unix, or unixs: ftp://a:1 " +
            "(give URLs of the form http://host:port, separated by commas)"
        },

        // Positional arguments.
        { "foo", 1, "'foo' is not a valid flag (remove it: only flags and their values are taken)" },
        {
            "--debug false", 1,
            "'false' is not a valid flag (a boolean flag takes its value after '=', as in --debug=false)"
        },

        // Conflicting settings.
        {
            "--statefulset --name s-1 --initial-advertise-peer-urls http://10.0.0.1:2380", 1,
            "--statefulset needs the pod's name in --name, and its DNS name as the one URL of --initial-advertise-peer-urls " +
            "(such as store-0 and http://store-0.store-headless:2380)"
        },
        {
            "--statefulset --name s-1 --initial-advertise-peer-urls http://s-1.d:2380 --force-new-cluster", 1,
            "--force-new-cluster would make each pod a cluster of its own (use --force-new-cluster-pod)"
        },
        {
            "--statefulset --name s-1 --initial-advertise-peer-urls http://s-1.d:2380 --initial-cluster-state new", 1,
            "--statefulset and --initial-cluster-state exclude each other (the pods find each other by their names)"
        },
        {
            "--statefulset --name s-1 --initial-advertise-peer-urls http://s-1.d:2380 --backup-url /b --restore-at 2026-03-01T12:00:00", 1,
            "--restore-at must be latest or a time with its zone, such as 2026-03-01T12:00:00Z"
        },
        { "--avoid-leadership-pods s-1", 1, "--avoid-leadership-pods needs --statefulset (elsewhere, use --avoid-leadership)" },
        {
            "--statefulset --name s-1 --initial-advertise-peer-urls http://s-1.d:2380 --avoid-leadership-pods s-0,2", 1,
            "--avoid-leadership-pods names no pod of this StatefulSet (give one such as s-1)"
        },
        { "--restore-snapshot a.db", 1, "--restore-snapshot needs --statefulset (elsewhere, use netcdctl snapshot restore)" },
        { "--restore-include-deleted", 1, "--restore-include-deleted needs --restore-at, and an s3:// or azblob:// URL in --backup-url" },
        { "--restore-at latest", 1, "--restore-at needs --statefulset and --backup-url (elsewhere, use netcdctl restore)" },
        {
            "--root-password-file p --enable-v3=false", 1,
            "--root-password-file turns on v3 authentication, and needs a member with the v3 API"
        },
        {
            "--listen-client-urls http://127.0.0.1:1", 1,
            "--advertise-client-urls is required when --listen-client-urls is set explicitly " +
            "(give the URLs that clients reach this member by)"
        },
        {
            "--election-timeout 100", 1,
            "--election-timeout[100ms] should be at least as 5 times as --heartbeat-interval[100ms] " +
            "(raise the first or lower the second)"
        },
        {
            "--election-timeout 60000", 1,
            "--election-timeout[60000ms] is too long, and should be set less than 50000ms"
        },
        { "--heartbeat-interval 0", 1, "--heartbeat-interval must be >0 (set to 0ms)" },
        { "--name=", 1, "--name must not be empty (give this member a name)" },
        {
            "--listen-peer-urls http://:1", 1,
            "--listen-peer-urls: expected IP in URL for binding (http://:1) (0.0.0.0 means every address)"
        },
        {
            "--listen-metrics-urls http://:1", 1,
            "--listen-metrics-urls: expected IP in URL for binding (http://:1) (0.0.0.0 means every address)"
        },
        {
            "--advertise-client-urls http://:1", 1,
            "--advertise-client-urls \"http://:1\" must be \"host:port\" (unexpected empty host (http://:1)) " +
            "(give an address or a name of this machine)"
        },
        {
            "--listen-peer-urls https://127.0.0.1:2380", 1,
            "cannot listen on TLS for 127.0.0.1:2380: KeyFile and CertFile are not presented " +
            "(give --peer-cert-file and --peer-key-file, or --peer-auto-tls)"
        },

        {
            "--listen-client-urls http://localhost:2380,http://localhost:2379 --advertise-client-urls http://localhost:2379",
            1,
            "--listen-client-urls and --listen-peer-urls both list http://localhost:2380 " +
            "(clients and members need ports of their own)"
        },

        { "--rejoin unix://a:1", 1, "--rejoin cannot use the socket file unix://a:1 (give an http or https URL)" },
        { "--rejoin http://a:1,http://b:1", 1, "--rejoin takes one URL (of a running member)" },
        {
            "--rejoin https://a:1 --rejoin-login-file f --auto-tls", 1,
            "--rejoin-login-file cannot be set with --auto-tls: an impostor could get the password " +
            "(give --trusted-ca-file)"
        },

        // Settings of a new cluster.
        {
            "--initial-cluster default=foo", 1,
            "error setting up initial cluster: URL scheme must be http, https, unix, or unixs: foo " +
            "(correct --initial-cluster: name=http://host:port, one pair for each URL)"
        },

        // TLS.
        {
            "--cert-file a.pem", 1,
            "KeyFile and CertFile must both be present[key: , cert: a.pem] (give both --cert-file and --key-file)"
        },

        // Flags of etcd that netcd does not have.
        {
            "--discovery http://a:1/x --initial-cluster default=http://a:2", 1,
            "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\", \"discovery\" or " +
                "\"discovery-srv\" (remove --initial-cluster or --discovery)"
        },
        {
            "--discovery http://a:1", 1,
            "--discovery: http://a:1 is not a discovery service URL " +
                "(it looks like http://10.0.0.1:2379/v2/keys/_etcd/registry/TOKEN)"
        },
        {
            "--config-file x.yml", 1,
            "--config-file: open x.yml: no such file or directory (correct the path)"
        },
    };

    [Theory, MemberData(nameof(Rejected))]
    public void Each_error_has_its_message_and_exit_code(string arguments, int exitCode, string line)
    {
        var refused = Assert.IsType<CommandLine.Invalid>(Read(arguments, ""));

        Assert.Equal([line], [.. refused.Syntax, .. refused.Problems]);
        Assert.Equal(exitCode, refused.ExitCode);
    }

    [Fact]
    public void All_problems_are_reported_at_once()
    {
        var refused = Assert.IsType<CommandLine.Invalid>(
            Read(
                "--bogus 1 --cert-file a --heartbeat-interval 300 --initial-cluster b=http://b:1",
                "ETCD_MAX_WALS=x ETCD_EXPERIMENTAL_ENABLE_V2V3=/x"));

        Assert.Single(refused.Syntax);
        Assert.Equal(5, refused.Problems.Count);
        Assert.Equal(2, refused.ExitCode);
    }

    [Theory]
    [InlineData("ETCD_ELECTION_TIMEOUT=abc",
        "invalid value \"abc\" for ETCD_ELECTION_TIMEOUT: parse error (give a whole number from 0 to 2147483647)")]
    [InlineData("ETCD_INITIAL_CLUSTER_STATE=abc",
        "invalid value \"abc\" for ETCD_INITIAL_CLUSTER_STATE: invalid value (give new or existing)")]
    [InlineData("ETCD_DEBUG=maybe", "invalid value \"maybe\" for ETCD_DEBUG: parse error (give true or false)")]
    [InlineData("ETCD_DIALECT=2", "invalid value \"2\" for ETCD_DIALECT: invalid value (give 3.7, 3.6, 3.5, 3.4 or 2.3)")]
    [InlineData(
        "ETCD_PEER_KEY_FILE=k.pem",
        "KeyFile and CertFile must both be present[key: k.pem, cert: ] (give both --peer-cert-file and ETCD_PEER_KEY_FILE)")]
    [InlineData(
        "ETCD_ELECTION_TIMEOUT=60000",
        "ETCD_ELECTION_TIMEOUT[60000ms] is too long, and should be set less than 50000ms")]
    [InlineData(
        "ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:1",
        "--advertise-client-urls is required when ETCD_LISTEN_CLIENT_URLS is set explicitly " +
        "(give the URLs that clients reach this member by)")]
    [InlineData(
        "ETCD_INITIAL_CLUSTER_STATE=existing",
        "ETCD_INITIAL_CLUSTER_STATE=existing joins a running cluster, but --initial-cluster lists none of its members " +
        "(list all of them, this one included, as printed by member add)")]
    public void A_bad_variable_has_its_message_and_exit_code_1(string variables, string line)
    {
        var refused = Assert.IsType<CommandLine.Invalid>(Read("", variables));

        Assert.Equal([line], refused.Problems);
        Assert.Equal(1, refused.ExitCode);
    }

    [Theory]
    [InlineData("--listen-client-urls foo")]
    [InlineData("--listen-client-urls")]
    [InlineData("--listen-client-urls http://127.0.0.1:1 --advertise-client-urls x")]
    [InlineData("--listen-client-urls http://127.0.0.1:1 --advertise-client-url http://127.0.0.1:1")]
    [InlineData("--listen-client-urls http://127.0.0.1:1 ---advertise-client-urls http://127.0.0.1:1")]
    [InlineData("--election-timeout x --heartbeat-interval 900")]
    [InlineData("--heartbeat-intervall 10 --election-timeout 60")]
    [InlineData("---name x")]
    [InlineData("--bogus x --debug")]
    [InlineData("--nam b --initial-cluster b=http://localhost:2380")]
    [InlineData("--data-dirr b --initial-cluster-state existing")]
    public void An_unparsable_flag_causes_no_follow_up_error(string arguments)
    {
        var refused = Assert.IsType<CommandLine.Invalid>(Read(arguments, ""));

        Assert.Single(refused.Syntax);
        Assert.Empty(refused.Problems);
    }

    [Fact]
    public void Flags_after_a_stray_argument_are_not_reported_as_missing() =>
        Assert.Single(Assert.IsType<CommandLine.Invalid>(
            Read("--listen-client-urls http://a:1 foo --advertise-client-urls http://a:1", "")).Problems);

    [Fact]
    public void An_existing_member_needs_no_initial_cluster() =>
        Assert.IsType<CommandLine.RunServer>(CommandLine.Read(
            ["--initial-cluster-state", "existing"], new Dictionary<string, string>(), memberExists: _ => true));

    [Theory]
    [InlineData("--proxy off --cert-file= --client-cert-auth=false --host-whitelist *")]
    [InlineData("--force-new-cluster=0 --discovery-fallback proxy --auto-tls=f")]
    public void An_unsupported_flag_with_its_default_is_accepted(string arguments) =>
        Assert.Empty(Assert.IsType<CommandLine.RunServer>(Read(arguments, "")).Notes);

    [Theory]
    [InlineData(
        "--enable-v3=false --quota-backend-bytes 5",
        "flag \"--quota-backend-bytes\" has no effect in netcd - ignoring (the v3 API is off, see --enable-v3).")]
    [InlineData(
        "--enable-v3=false --auth-token jwt",
        "flag \"--auth-token\" has no effect in netcd - ignoring (the v3 API is off, see --enable-v3).")]
    [InlineData(
        "--metrics extensive",
        "flag \"--metrics\" has no effect in netcd - ignoring (every series is always there).")]
    [InlineData(
        "--enable-pprof",
        "flag \"--enable-pprof\" has no effect in netcd - ignoring (use perf).")]
    [InlineData(
        "--unsafe-no-fsync",
        "flag \"--unsafe-no-fsync\" has no effect in netcd - ignoring (what was acknowledged is always on disk).")]
    [InlineData(
        "--auto-compaction-mode revision --auto-compaction-retention 1h",
        "--auto-compaction-retention is a time, which revision mode reads as 3600000000000 revisions to keep, as in etcd; "
        + "to compact old revisions, give a number or use periodic mode")]
    [InlineData("--watch-history 20", "--watch-history is too low to have an effect: 1000 events are always kept")]
    [InlineData("-snapshot", "flag \"-snapshot\" is no longer supported - ignoring.")]
    public void A_flag_without_effect_is_accepted_and_logged(string arguments, string line)
    {
        var run = Assert.IsType<CommandLine.RunServer>(Read(arguments, ""));

        Assert.Equal([line], run.Notes.Select(note => note.Text));
    }

    [Theory]
    [InlineData(
        "--advertise-client-urls http://0.0.0.0:2379",
        "--advertise-client-urls has http://0.0.0.0:2379, which leads clients to their own machine " +
        "(give an address or a name by which they reach this one)")]
    [InlineData(
        "--initial-advertise-peer-urls http://[::]:1",
        "--initial-advertise-peer-urls has http://[::]:1, which leads other members to their own machine " +
        "(give an address or a name by which they reach this one)")]
    [InlineData(
        "--initial-cluster default=http://localhost:2380,b=http://b:1,b=http://c:1",
        "--initial-cluster gives the name b to http://b:1 and to http://c:1: that is one member with several URLs " +
        "(if they are several members, give each a name of its own)")]
    public void A_suspicious_value_is_accepted_with_a_warning(string arguments, string line)
    {
        var note = Assert.Single(Assert.IsType<CommandLine.RunServer>(Read(arguments, "")).Notes);

        Assert.Equal((Microsoft.Extensions.Logging.LogLevel.Warning, line), (note.Level, note.Text));
    }

    [Fact]
    public void An_origin_needs_no_port() => Assert.Equal(
        ["http://a.example", "https://b"],
        Assert.IsType<CommandLine.RunServer>(Read("--cors http://a.example,https://b", "")).Settings.AllowedOrigins);

    [Fact]
    public void The_help_and_version_flags_are_recognized()
    {
        Assert.IsType<CommandLine.ShowHelp>(Read("--help", ""));
        Assert.IsType<CommandLine.ShowVersion>(Read("--version", ""));
        Assert.IsType<CommandLine.Invalid>(Read("--version --bogus", ""));
        Assert.IsType<CommandLine.RunServer>(Read("--version=false", ""));
        Assert.IsType<CommandLine.ShowVersion>(Read("", "ETCD_VERSION=true"));
        Assert.IsType<CommandLine.RunServer>(Read("--version=false", "ETCD_VERSION=true"));
    }

    [Fact]
    public void The_defaults_match_etcd_3_4_except_for_max_snapshots_and_cors()
    {
        var settings = Assert.IsType<CommandLine.RunServer>(Read("", "")).Settings;

        Assert.Equal("default", settings.Name);
        Assert.Equal("default.etcd", settings.DataDir);
        Assert.True(settings.DataDirIsDefault);
        Assert.Null(settings.WalDir);
        Assert.Equal("http://localhost:2379", Assert.Single(settings.ListenClientUrls).ToString());
        Assert.Equal("http://localhost:2380", Assert.Single(settings.ListenPeerUrls).ToString());
        Assert.Equal("http://localhost:2379", Assert.Single(settings.Member.AdvertiseClientUrls));
        Assert.Equal(["http://localhost:2380"], settings.InitialAdvertisePeerUrls);
        Assert.Equal("default=http://localhost:2380", settings.InitialCluster);
        Assert.False(settings.Member.JoinsExisting);
        Assert.Equal("etcd-cluster", settings.Member.InitialClusterToken);
        Assert.Equal(100_000UL, settings.Member.SnapshotCount);
        Assert.Equal(2, settings.Member.SnapshotsMax);
        Assert.Equal(5, settings.Member.WalsMax);
        Assert.Equal(TimeSpan.FromMilliseconds(100), settings.Member.HeartbeatInterval);
        Assert.Equal(TimeSpan.FromSeconds(1), settings.Member.ElectionTimeout);
        Assert.Empty(settings.AllowedOrigins);
        Assert.Null(settings.Dialect);
        Assert.False(settings.Member.AllowV3Keys);
    }

    [Theory]
    [InlineData("2026-03-01T12:00:00Z")]
    [InlineData("2026-03-01 12:00:00Z")]
    [InlineData("2026-03-01 13:00:00.000+01:00")]
    [InlineData("2026-03-01 12:00Z")]
    public void The_server_and_the_chart_take_a_time_to_restore_as_netcdctl_does(string time)
    {
        var schema = JsonNode.Parse(File.ReadAllText(ServerProgram.InRepository("packaging/chart/values.schema.json")))!;

        Assert.Matches((string)schema["properties"]!["backup"]!["properties"]!["restoreAt"]!["pattern"]!, time);
        Assert.Equal(
            new DateTimeOffset(2026, 3, 1, 12, 0, 0, TimeSpan.Zero), TestSettings.FromFlags("--restore-at", time).RestoreAt?.Time);
    }

    [Fact]
    public void The_name_determines_the_default_directory_and_cluster()
    {
        var settings = Assert.IsType<CommandLine.RunServer>(Read("--name n1 --snapshot-count 0", "")).Settings;

        Assert.Equal("n1.etcd", settings.DataDir);
        Assert.Equal("n1=http://localhost:2380", settings.InitialCluster);
        Assert.Equal(100_000UL, settings.Member.SnapshotCount);
    }

    [Fact]
    public void The_help_lists_every_flag_with_its_default()
    {
        var help = HelpText.Full();

        Assert.All(
            EtcdFlags.Sections.SelectMany(section => section.Flags),
            flag => Assert.Contains($"\n  --{flag.Name} '{flag.DefaultText}'\n    {flag.Help}\n", help));
    }

    private static CommandLine Read(string arguments, string variables) =>
        CommandLine.Read(
            arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            variables.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(variable => variable.Split('=', count: 2))
                .ToDictionary(parts => parts[0], parts => parts[1]),
            memberExists: _ => false);
}
