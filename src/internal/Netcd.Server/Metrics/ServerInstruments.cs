using System.Diagnostics.Metrics;
using Netcd.Raft.Roles;
using Netcd.Server.Counters;
using Netcd.Server.Driver;
using Netcd.Server.Membership;

namespace Netcd.Server.Metrics;

/// <summary>Metrics for a member's identity, Raft status and pending proposals, under etcd's names.</summary>
internal static class ServerInstruments
{
    public static void Add(Meter meter, Member member, DelayCounters delays)
    {
        AddIdentity(meter, member);
        AddRaft(meter, member);
        AddDelays(meter, delays);
        AddPromotions(meter, member.Learners);
        meter.CreateObservableCounter(
            "etcd_server_proposals_failed_total", () => member.Statistics.FailedProposals,
            unit: null, "The total number of failed proposals seen.");
        meter.CreateObservableGauge(
            "etcd_server_proposals_pending", () => (long)member.Statistics.PendingProposals,
            unit: null, "The current number of pending proposals to commit.");
        meter.CreateObservableGauge(
            "netcd_server_refuses_writes", () => OneIf(member.Disk.RejectsWrites),
            unit: null, "Whether or not writes are refused, since the disk is full or db cannot be written. 1 if they are, 0 otherwise.");
        meter.CreateObservableGauge(
            "netcd_server_disk_failed", () => OneIf(member.Disk.Problem == DiskProblem.Failed),
            unit: null, "Whether or not db cannot be written although the disk is not full. 1 if so, 0 otherwise.");
        meter.CreateObservableGauge(
            "netcd_server_slow_disk", () => OneIf(member.HasSlowDisk),
            unit: null, "1 for ten minutes after this member has handed the leadership over because its disk was slow.");
        meter.CreateObservableGauge(
            "netcd_server_disk_stalled", () => OneIf(member.Disk.IsStalled),
            unit: null, "Whether or not a write or sync has hung for a request timeout. 1 if it has, 0 otherwise.");
        meter.CreateObservableGauge(
            "netcd_disk_scrub_end_timestamp_seconds", () => member.Scrubber.Status.LastEnd?.ToUnixTimeSeconds() ?? 0,
            unit: null, "When the last complete pass of the scrub ended; 0 if none has.");
        meter.CreateObservableGauge(
            "netcd_disk_scrub_interval_seconds", () => member.ScrubInterval?.TotalSeconds ?? 0,
            unit: null, "The time between two passes of the scrub; 0 if they run only on request.");
        meter.CreateObservableGauge(
            "netcd_disk_scrub_overdue", () => OneIf(member.Scrubber.IsOverdue),
            unit: null, "1 if the last pass of the scrub has failed, or none has ended for two intervals and an hour.");
        meter.CreateObservableGauge(
            "netcd_disk_wal_wait_seconds", () => member.DiskWait.TotalSeconds,
            unit: null, "For how long the oldest write to the WAL has waited for its sync.");
        meter.CreateObservableGauge(
            "netcd_disk_backend_wait_seconds", () => member.CommitWait.TotalSeconds,
            unit: null, "For how long a commit to db has been running.");
        meter.CreateObservableGauge(
            "netcd_disk_wal_unsynced_bytes", () => member.UnsyncedBytes,
            unit: null, "The size of the writes to the WAL that are not synced yet.");
    }

    private static void AddIdentity(Meter meter, Member member)
    {
        AddInfoGauge("etcd_cluster_version", "cluster_version", () => member.Cluster.Version is { } version
            ? version[..version.LastIndexOf('.')]
            : null,
            "Which version is running. 1 for 'cluster_version' label with current cluster version");
        AddInfoGauge("etcd_server_id", "server_id", member.Id.ToString,
            "Server or member ID in hexadecimal format. 1 for 'server_id' label with current ID.");
        AddInfoGauge("etcd_server_version", "server_version", member.Version.ForClients.ToString,
            "Which version is running. 1 for 'server_version' label with current version.");
        meter.CreateObservableGauge(
            "netcd_build_info", () => new Measurement<long>(1, new("commit", member.Build.Commit), new("version", member.Build.Version)),
            unit: null, "Which netcd is running. 1, with its version and commit as labels.");

        void AddInfoGauge(string name, string label, Func<string?> read, string help) => meter.CreateObservableGauge(
            name,
            () => read() is { } text ? [new(1, new KeyValuePair<string, object?>(label, text))] : Array.Empty<Measurement<long>>(),
            unit: null, help);
    }

    private static void AddRaft(Meter meter, Member member)
    {
        var progress = member.Progress;
        AddGauge("etcd_server_has_leader", () => OneIf(member.HasLeader),
            "Whether or not a leader exists. 1 is existence, 0 is not.");
        AddGauge("etcd_server_is_leader", () => OneIf(progress.Role == RaftRole.Leader),
            "Whether or not this member is a leader. 1 if is, 0 otherwise.");
        AddGauge("etcd_server_is_learner", () => OneIf(member.IsLearner),
            "Whether or not this member is a learner. 1 if is, 0 otherwise.");
        meter.CreateObservableCounter(
            "etcd_server_leader_changes_seen_total", () => progress.LeaderChanges,
            unit: null, "The number of leader changes seen.");
        AddGauge("etcd_server_proposals_applied_total", () => (long)progress.AppliedIndex,
            "The total number of consensus proposals applied.");
        AddGauge("etcd_server_proposals_committed_total", () => (long)progress.CommitIndex,
            "The total number of consensus proposals committed.");

        void AddGauge(string name, Func<long> read, string help) => meter.CreateObservableGauge(name, read, unit: null, help);
    }

    private static void AddDelays(Meter meter, DelayCounters delays)
    {
        AddCounter("etcd_server_slow_apply_total", () => delays.SlowApplies,
            "The total number of slow apply requests (likely overloaded from slow disk).");
        AddCounter("etcd_server_heartbeat_send_failures_total", () => delays.LateHeartbeats,
            "The total number of leader heartbeat send failures (likely overloaded from slow disk).");
        AddCounter("etcd_server_slow_read_indexes_total", () => delays.SlowReadIndexes,
            "The total number of pending read indexes not in sync with leader's or timed out read index requests.");
        AddCounter("etcd_server_read_indexes_failed_total", () => delays.FailedReadIndexes,
            "The total number of failed read indexes seen.");

        void AddCounter(string name, Func<long> read, string help) => meter.CreateObservableCounter(name, read, unit: null, help);
    }

    private static void AddPromotions(Meter meter, LearnerPromotion learners)
    {
        var reason = new KeyValuePair<string, object?>(
            "Reason", "etcdserver: can only promote a learner member which is in sync with leader");
        meter.CreateObservableCounter(
            "etcd_server_learner_promote_successes", () => learners.Promotions,
            unit: null, "The total number of successful learner promotions while this member is leader.");
        meter.CreateObservableCounter(
            "etcd_server_learner_promote_failures",
            () => learners.Refusals is > 0 and var count ? [new(count, reason)] : Array.Empty<Measurement<long>>(),
            unit: null, "The total number of failed learner promotions (likely learner not ready) while this member is leader.");
    }

    private static long OneIf(bool condition) => condition ? 1 : 0;
}
