using Netcd.Api.V3;
using Netcd.Configuration;

namespace Netcd.Tests.Configuration;

/// <summary>What <c>docs/configuration.md</c> adds to the help text of a member's flags, by the flag's name.</summary>
internal static class FlagNotes
{
    /// <summary>The place in the manual that explains the flag. The flag's name links to it.</summary>
    public static IReadOnlyDictionary<string, string> Links { get; } = new Dictionary<string, string>
    {
        ["audit-log"] = "users.md#audit-log",
        ["auth-call-roles"] = "users.md#recipes",
        ["auth-token"] = "users.md#v3",
        ["auto-repair"] = "operations.md#a-file-is-damaged",
        ["avoid-leadership"] = "cluster.md#choose-where-the-leader-is",
        ["backup-url"] = "backup.md#continuous-backup",
        ["client-limits-file"] = "clients.md#limits",
        ["compact-near-quota"] = "v3.md#compaction-and-quota",
        ["compare-computed-hashes"] = "trial.md#the-load-on-the-etcd-members",
        ["config-file"] = "#configuration-file",
        ["console-urls"] = "console.md",
        ["dialect"] = "dialects.md",
        ["discovery-endpoints"] = "discovery.md#through-a-v3-cluster",
        ["enable-log-rotation"] = "monitoring.md#logs",
        ["enable-v2"] = "users.md#both-apis",
        ["enable-v3"] = "v3.md",
        ["experimental-initial-corrupt-check"] = "operations.md#members-have-different-v3-keys",
        ["max-learners"] = "cluster.md#add-a-member",
        ["restore-include-deleted"] = "backup.md#an-emptied-bucket",
        ["root-password-file"] = "users.md#v3",
        ["scrub-interval"] = "operations.md#check-the-files-for-damage",
        ["statefulset"] = "helm.md#what-a-pod-does",
        ["strict-reconfig-check"] = "cluster.md#refused-changes",
        ["warning-apply-duration"] = "monitoring.md#find-one-slow-request",
    };

    /// <summary>Sentences in Markdown that follow the help text.</summary>
    public static IReadOnlyDictionary<string, string> Details { get; } = new Dictionary<string, string>
    {
        ["advertise-client-urls"] = "Required with `--listen-client-urls`.",
        ["audit-log"] = "Only its owner can read the file.",
        ["auth-call-roles"] = $"The calls are {List(V3Options.GrantableCalls)}.",
        ["auth-open-calls"] = $"Older etcd releases allow them. Give a comma-separated list from {List(V3Options.OpenableCalls)}.",
        ["cipher-suites"] = "Use Go's names. The list overrides OpenSSL's configuration. Default: etcd's on Linux, elsewhere the system's.",
        ["client-cert-auth"] = "A new cluster also needs `--trusted-ca-file` and an `https` URL.",
        ["client-cert-file"] = "It is used by a proxy, and for `--rejoin`.",
        ["client-crl-file"] = "Every list in the file is used.",
        ["compare-computed-hashes"] = "The checks above ignore this flag.",
        ["cors"] = "Other pages get status 403.",
        ["discovery-keepalive-time"] = "Pings are at least 10 s apart.",
        ["distributed-tracing-address"] = "The collector gets both metrics and traces. For TLS, give an `https` URL.",
        ["election-timeout"] = "The maximum is 50000.",
        ["enable-v2"] = "It is off in a drop-in package.",
        ["experimental-enable-lease-checkpoint"] = "The leader logs them every 5 minutes, so that a new leader does not restart them.",
        ["experimental-enable-lease-checkpoint-persist"] = "Every cluster of version 3.6 or later does that.",
        ["experimental-set-member-localaddr"] =
            "It uses the first IP address that is not loopback, so that the source address matches the peer certificate.",
        ["feature-gates"] = $"{List(FeatureGates.WithoutFlag.Select(static gate => gate.Name))} have no effect.",
        ["force-despite-quorum"] = "Nothing is taken from the backup.",
        ["force-new-cluster"] = "The member keeps all entries of its log, and a [standby](sites.md#a-standby-learner) also takes the "
            + "newer writes from the backup. The flag is [ignored if it is left over](disaster-recovery.md#force-a-new-cluster).",
        ["force-new-cluster-pod"] = "It takes effect only at the pod's first start with this flag.",
        ["grpc-keepalive-min-time"] = "It applies only without TLS.",
        ["host-whitelist"] = "Unlike `--cors`, it also applies to programs.",
        ["initial-advertise-peer-urls"] = "The member's ID is derived from them. With a peer listener on `0.0.0.0`, a new member on Linux "
            + "[advertises the address of the default route](compatibility.md#a-peer-listener-on-0000), unless `--initial-cluster` "
            + "lists it at another address.",
        ["listen-client-http-urls"] = "The HTTP URLs serve v2, JSON, `/health` and `/metrics`.",
        ["listen-metrics-urls"] = "These URLs ask for no password.",
        ["logger"] = "The JSON has the messages and fields of etcd 3.4. It is the default of a drop-in package.",
        ["max-concurrent-streams"] = "Further calls wait.",
        ["max-learners"] = "From cluster version 3.6 on, the limit also applies to learners that are added through an etcd member.",
        ["max-request-bytes"] = $"The size is that in the Raft log. A value above {V3Flags.RequestLimitMax >> 20} MiB is lowered to that.",
        ["pre-vote"] = "Here, that dialect includes all later ones. Pre-vote keeps a returning member from disrupting the leader.",
        ["quota-backend-bytes"] = "The quota covers the keys, their old revisions and the leases.",
        ["rejoin-login-file"] = "`--statefulset` uses it too.",
        ["scrub-interval"] = "With `0s`, it reads the whole backend database at each start.",
        ["snapshot-count"] = "[Large entries](limits.md#files-and-logs) trigger one sooner.",
        ["standby-learners"] = "It applies to learners that you add through this member.",
        ["statefulset"] = "That name must also be the first label of the host in its peer URL.",
        ["tls-min-version"] = "Both limits apply to all ports, and to dialing.",
        ["v2-deprecation"] = "Only the last snapshot is checked for v2 keys and users. `write-only-drop-data` and `gone` behave like "
            + "`write-only`, and delete nothing.",
    };

    private static string List(IEnumerable<string> names) =>
        $"{string.Join(", ", names.SkipLast(1).Select(static name => $"`{name}`"))} and `{names.Last()}`";
}
