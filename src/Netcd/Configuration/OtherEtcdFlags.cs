using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>
/// The flags of etcd that netcd knows by name only: those it refuses, since ignoring them would make another kind of server
/// than the user asked for, and those that it takes without doing what they say.
/// </summary>
internal static class OtherEtcdFlags
{
    private const string V3 = "it is about the v3 API, where netcd has no such choice yet";
    private const string V3Keys = "it is about etcd's database of v3 keys, and netcd keeps them in another way";
    private const string Limits = "netcd has limits of its own";

    /// <summary>What a user should know or do instead, by flag that netcd refuses unless it has its default.</summary>
    public static IReadOnlyDictionary<Flag, string> Refused { get; } = new Dictionary<Flag, string>
    {
        [Text("experimental-enable-v2v3", "")] = "netcd keeps v2 keys where etcd keeps them without this flag",
        [Text("addr", "")] = "give a URL with --advertise-client-urls",
        [Text("bind-addr", "")] = "give a URL with --listen-client-urls",
        [Text("peer-addr", "")] = "give a URL with --initial-advertise-peer-urls",
        [Text("peer-bind-addr", "")] = "give a URL with --listen-peer-urls",
        [Text("peers", "")] = "list all members in --initial-cluster",
        [Text("peers-file", "")] = "list all members in --initial-cluster",
    };

    /// <summary>
    /// Why netcd does not do what a flag asks for, by flag that it takes with a warning: clients of the v2 API see no difference.
    /// </summary>
    public static IReadOnlyDictionary<Flag, string> Missing { get; } = new Dictionary<Flag, string>
    {
        [Switch("enable-pprof")] = "use perf",
        [Switch("unsafe-no-fsync")] = "what was acknowledged is always on disk",
        [Switch("experimental-v3demo")] = "the v3 API is served on the client port, see --enable-v3",
        [Switch("enable-log-rotation")] = "use logrotate",
        [Switch("socket-reuse-port")] = "a port belongs to one server",
        [Switch("socket-reuse-address")] = "it is always so",
        [Text("v2-deprecation", "not-yet")] = "netcd keeps the v2 API; --enable-v2=false turns it off",
        [Text("auth-token", "simple")] = V3,
        [Text("bcrypt-cost", "10")] = "passwords of the v2 API have the cost 10, as in etcd",
    };

    /// <summary>
    /// Why a flag has no effect, by flag of etcd's v3 half and of its internals, also of later versions than 3.4, and by flag
    /// that says more about another one: whatever they say, v2 clients see no difference.
    /// </summary>
    public static IReadOnlyDictionary<Flag, string> WithoutEffect { get; } = new Dictionary<Flag, string>
    {
        [Text("experimental-gRPC-addr", "127.0.0.1:2378")] = V3,
        [Text("metrics", "basic")] = "every series is always there",
        [Text("backend-batch-interval", "")] = V3Keys,
        [Text("backend-batch-limit", "0")] = V3Keys,
        [Text("experimental-auto-compaction-retention", "0")] = V3Keys,
        [Text("experimental-corrupt-check-time", "0s")] = V3Keys,
        [Text("experimental-backend-bbolt-freelist-type", "array")] = V3Keys,
        [Text("experimental-compaction-batch-limit", "1000")] = V3Keys,
        [Text("experimental-warning-apply-duration", "100ms")] = V3,
        [Switch("experimental-initial-corrupt-check")] = V3Keys,
        [Switch("experimental-enable-lease-checkpoint")] = V3,
        [Switch("experimental-enable-lease-checkpoint-persist")] = V3,
        [Text("corrupt-check-time", "0s")] = V3Keys,
        [Text("compaction-batch-limit", "1000")] = V3Keys,
        [Text("feature-gates", "")] = "it switches parts of etcd that netcd does not have",
        [Text("backend-bbolt-freelist-type", "map")] = V3Keys,
        [Text("raft-read-timeout", "5s")] = Limits,
        [Text("raft-write-timeout", "5s")] = Limits,
        [Text("downgrade-check-time", "5s")] = "netcd looks at the versions of the members by itself",
        [Text("experimental-downgrade-check-time", "5s")] = "netcd looks at the versions of the members by itself",
        [Text("log-rotation-config-json", "")] = "use logrotate",
        [Text("self-signed-cert-validity", "1")] = "netcd decides how long its own certificates last",
        [Text("experimental-max-learners", "1")] = "netcd makes a learner of each member that is added",
        [Text("experimental-compact-hash-check-time", "1m")] = V3Keys,
        [Text("experimental-compaction-sleep-interval", "0s")] = V3Keys,
        [Text("experimental-bootstrap-defrag-threshold-megabytes", "0")] = V3Keys,
        [Text("experimental-warning-unary-request-duration", "300ms")] = V3,
        [Text("warning-unary-request-duration", "300ms")] = V3,
        [Switch("experimental-compact-hash-check-enabled")] = V3Keys,
        [Switch("experimental-memory-mlock")] = "netcd does not lock its memory",
        [Switch("experimental-txn-mode-write-with-shared-buffer")] = V3Keys,
        [Switch("experimental-stop-grpc-service-on-defrag")] = V3Keys,
    };

    /// <summary>Flags of etcd 0.4 and of its tests that every later version takes as switches and ignores with a warning.</summary>
    public static IReadOnlyList<Flag> NoLongerSupported { get; } =
    [
        Switch("cluster-active-size"),
        Switch("cluster-remove-delay"),
        Switch("cluster-sync-interval"),
        Switch("config"),
        Switch("force"),
        Switch("max-result-buffer"),
        Switch("max-retry-attempts"),
        Switch("peer-heartbeat-interval"),
        Switch("peer-election-timeout"),
        Switch("retry-interval"),
        Switch("snapshot"),
        Switch("v"),
        Switch("vv"),
        Switch("test.coverprofile"),
        Switch("test.outputdir"),
    ];

    public static IReadOnlyList<Flag> All { get; } = [.. Refused.Keys, .. Missing.Keys, .. WithoutEffect.Keys, .. NoLongerSupported];

    /// <summary>A flag that only repeats its default, as generated command lines do, asks for nothing.</summary>
    public static bool AsksForSomething(Flag flag, FlagValues flags) => flag is Flag<bool> isOn
        ? flags.Get(isOn)
        : flags.TextOf(flag) is { Length: > 0 } text && text != flag.DefaultText;

    private static Flag<string> Text(string name, string defaultText) =>
        new(name, defaultText, FlagReaders.Text, help: "");

    private static Flag<bool> Switch(string name) => new(name, "false", FlagReaders.Boolean, help: "");
}
