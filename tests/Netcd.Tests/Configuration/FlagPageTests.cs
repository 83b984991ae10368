using Netcd.Agent;
using Netcd.Configuration;
using Netcd.Flags;
using Netcd.Gateway;
using Netcd.TestKit.Files;

namespace Netcd.Tests.Configuration;

/// <summary>
/// Checks <c>docs/configuration.md</c> against the flags. <c>NETCD_REWRITE=1</c> regenerates its tables from the flags'
/// definitions and <see cref="FlagNotes"/>: review the difference before you commit it.
/// </summary>
public sealed class FlagPageTests
{
    /// <summary>The sections of the help that the page adds to the table of another section.</summary>
    private static readonly Dictionary<string, string> JoinedSections = new()
    {
        ["Data directory"] = "Member",
        ["Configuration file"] = "Member",
        ["Information"] = "Member",
        ["Telemetry"] = "Logging",
    };

    /// <summary>All flags defined in the source of etcd 2.3.8.</summary>
    private static readonly string[] Etcd23Flags =
    [
        .. Words("""
            addr advertise-client-urls bind-addr ca-file cert-file client-cert-auth cors data-dir debug discovery
            discovery-fallback discovery-proxy discovery-srv election-timeout enable-pprof
            experimental-auto-compaction-retention experimental-gRPC-addr experimental-v3demo force-new-cluster
            heartbeat-interval initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token key-file
            listen-client-urls listen-peer-urls log-package-levels max-snapshots max-wals name peer-addr peer-bind-addr
            peer-ca-file peer-cert-file peer-client-cert-auth peer-key-file peer-trusted-ca-file peers peers-file proxy
            proxy-dial-timeout proxy-failure-wait proxy-read-timeout proxy-refresh-interval proxy-write-timeout snapshot-count
            strict-reconfig-check trusted-ca-file version wal-dir
            """),
        .. IgnoredByBoth,
    ];

    /// <summary>All flags defined in the source of etcd 3.4.23.</summary>
    private static readonly string[] Etcd34Flags =
    [
        .. Words("""
            advertise-client-urls auth-token auth-token-ttl auto-compaction-mode auto-compaction-retention auto-tls
            backend-batch-interval backend-batch-limit bcrypt-cost cert-file cipher-suites client-cert-allowed-hostname
            client-cert-auth client-crl-file config-file cors data-dir debug discovery discovery-fallback discovery-proxy
            discovery-srv discovery-srv-name election-timeout enable-grpc-gateway enable-pprof enable-v2
            experimental-backend-bbolt-freelist-type experimental-compaction-batch-limit experimental-corrupt-check-time
            experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist experimental-enable-v2v3
            experimental-initial-corrupt-check experimental-peer-skip-client-san-verification
            experimental-warning-apply-duration experimental-watch-progress-notify-interval force-new-cluster
            grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout heartbeat-interval host-whitelist
            initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token
            initial-election-tick-advance key-file listen-client-urls listen-metrics-urls listen-peer-urls log-level log-output
            log-outputs log-package-levels logger max-concurrent-streams max-request-bytes max-snapshots max-txn-ops max-wals
            metrics name peer-auto-tls peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file peer-client-cert-auth
            peer-crl-file peer-key-file peer-trusted-ca-file pre-vote proxy proxy-dial-timeout proxy-failure-wait
            proxy-read-timeout proxy-refresh-interval proxy-write-timeout quota-backend-bytes snapshot-count
            strict-reconfig-check test.coverprofile test.outputdir trusted-ca-file unsafe-no-fsync version wal-dir
            """),
        .. IgnoredByBoth,
    ];

    /// <summary>The flags that the source of etcd 3.5.30 adds.</summary>
    private static readonly string[] Etcd35Flags = Words("""
        backend-bbolt-freelist-type client-cert-file client-key-file enable-log-rotation
        experimental-bootstrap-defrag-threshold-megabytes experimental-compact-hash-check-enabled experimental-compact-hash-check-time
        experimental-compaction-sleep-interval experimental-distributed-tracing-address experimental-distributed-tracing-instance-id
        experimental-distributed-tracing-sampling-rate experimental-distributed-tracing-service-name experimental-downgrade-check-time
        experimental-enable-distributed-tracing experimental-memory-mlock experimental-snapshot-catchup-entries
        experimental-stop-grpc-service-on-defrag experimental-txn-mode-write-with-shared-buffer listen-client-http-urls
        log-rotation-config-json peer-client-cert-file peer-client-key-file raft-read-timeout raft-write-timeout
        self-signed-cert-validity socket-reuse-address socket-reuse-port tls-max-version tls-min-version v2-deprecation
        """);

    /// <summary>The flags that the source of etcd 3.6.14 adds.</summary>
    private static readonly string[] Etcd36Flags = Words("""
        bootstrap-defrag-threshold-megabytes compact-hash-check-time compaction-batch-limit compaction-sleep-interval corrupt-check-time
        discovery-cacert discovery-cert discovery-dial-timeout discovery-endpoints discovery-insecure-skip-tls-verify
        discovery-insecure-transport discovery-keepalive-time discovery-keepalive-timeout discovery-key discovery-password
        discovery-request-timeout discovery-token discovery-user distributed-tracing-address distributed-tracing-instance-id
        distributed-tracing-sampling-rate distributed-tracing-service-name downgrade-check-time enable-distributed-tracing
        experimental-warning-unary-request-duration feature-gates log-format max-learners memory-mlock peer-skip-client-san-verification
        snapshot-catchup-entries warning-apply-duration warning-unary-request-duration watch-progress-notify-interval
        """);

    private static IEnumerable<string> AllFlags => Etcd23Flags.Union(Etcd34Flags).Union(Etcd35Flags).Union(Etcd36Flags);

    private static string[] IgnoredByBoth => Words("""
        cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer max-retry-attempts
        peer-election-timeout peer-heartbeat-interval retry-interval snapshot v vv
        """);

    [Fact]
    public void Netcd_knows_every_flag_of_etcd() =>
        Assert.Empty(AllFlags.Except(EtcdFlags.All.Select(flag => flag.Name)));

    [Fact]
    public void The_page_has_the_tables_that_the_flags_define()
    {
        var expected = FlagTables.Generate(
        [
            .. from section in EtcdFlags.Sections
               from flag in section.Flags
               group flag by JoinedSections.GetValueOrDefault(section.Title, section.Title) into table
               select (table.Key, MemberTable(table)),
            ("gateway start", PlainTable(GatewayFlags.All)),
            ("backup-agent", AgentTable()),
            ("Unsupported", UnsupportedTable()),
        ]);

        Assert.Equal(expected, File.ReadAllText(FlagTables.PagePath));
    }

    [Fact]
    public void Each_note_belongs_to_a_flag_that_the_help_lists() => Assert.Empty(
        FlagNotes.Links.Keys.Concat(FlagNotes.Details.Keys)
            .Except(EtcdFlags.Sections.SelectMany(static section => section.Flags).Select(static flag => flag.Name)));

    [Fact]
    public void The_page_names_every_flag_of_etcd()
    {
        var page = File.ReadAllText(FlagTables.PagePath);

        var aliases = EtcdFlags.All.Where(flag => flag.DeprecatedAlias?.Name == $"experimental-{flag.Name}")
            .Select(flag => $"experimental-{flag.Name}"); // The page says once that the old prefix works.

        Assert.All(AllFlags.Except(aliases), name => Assert.Contains($"`--{name}`", page, StringComparison.Ordinal));
    }

    private static string MemberTable(IEnumerable<Flag> flags) => FlagTables.Format(
        from flag in flags
        where !TlsFlags.Peer.All.Skip(1).Contains(flag)
        select flag == TlsFlags.Peer.All[0]
            ? (string.Join(", ", TlsFlags.Peer.All.Select(static peer => $"`{peer}`")), "", "The same for the peer port.")
            : MemberRow(flag));

    private static (string, string, string) MemberRow(Flag flag) => (
        FlagNotes.Links.TryGetValue(flag.Name, out var link) ? $"[`{flag}`]({link})" : $"`{flag}`",
        flag.DefaultText,
        $"{FlagTables.ToMarkdown(flag.Help)} {FlagNotes.Details.GetValueOrDefault(flag.Name)}".TrimEnd());

    private static string PlainTable(IEnumerable<Flag> flags) =>
        FlagTables.Format(flags.Select(static flag => ($"`{flag}`", flag.DefaultText, FlagTables.ToMarkdown(flag.Help))));

    private static string AgentTable() => PlainTable([.. AgentFlags.Own, .. AgentFlags.OfEtcdctl])
        + $"| {string.Join(", ", AgentFlags.OfMember.Select(static flag => $"`{flag}`"))} | | The same as for a member. |\n";

    private static string UnsupportedTable() => "| Flags | In netcd |\n| --- | --- |\n" + string.Concat(
        from name in AllFlags.Order(StringComparer.Ordinal)
        group $"`--{name}`" by DescribeSupport(EtcdFlags.All.Single(flag => flag.Name == name)) into flags
        where flags.Key != "served"
        orderby flags.Key.StartsWith("refused", StringComparison.Ordinal)
        select $"| {string.Join(", ", flags)} | {flags.Key} |\n");

    private static string DescribeSupport(Flag flag) =>
        UnsupportedEtcdFlags.Rejected.TryGetValue(flag, out var instead) ? $"refused: {instead}"
        : UnsupportedEtcdFlags.IgnoredWithWarning.TryGetValue(flag, out var reason)
            || UnsupportedEtcdFlags.WithoutEffect.TryGetValue(flag, out reason)
            ? $"no effect: {reason}"
        : UnsupportedEtcdFlags.NoLongerSupported.Contains(flag) ? "no effect, as in etcd"
        : "served";

    private static string[] Words(string text) => text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
}
