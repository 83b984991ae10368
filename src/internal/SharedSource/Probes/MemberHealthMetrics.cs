namespace Netcd.SharedSource.Probes;

/// <summary>What <c>doctor</c>, <c>top</c> and the console read from a member's metrics. Each is null if it is not exported.</summary>
internal sealed record MemberHealthMetrics
{
    /// <summary>The ID of the member that has sent them.</summary>
    public string? MemberId { get; private init; }

    /// <summary>The IDs of the peers to which it is connected; null if it reports on none.</summary>
    public IReadOnlyList<string>? ActivePeers { get; private init; }

    /// <summary>The average duration of a WAL fsync.</summary>
    public double? SyncSeconds { get; private init; }

    public bool? HasLeader { get; private init; }

    /// <summary>Whether the member is a learner that is still catching up.</summary>
    public bool? IsLearner { get; private init; }

    /// <summary>Whether its disk is full. Only netcd reports this, and it resumes when there is space.</summary>
    public bool? IsDiskFull { get; private init; }

    /// <summary>Whether it cannot write <c>db</c> for another reason, such as an I/O error; netcd only.</summary>
    public bool HasDiskFailed { get; private init; }

    /// <summary>Whether it has recently handed the leadership over because its disk was slow; netcd only.</summary>
    public bool? HasSlowDisk { get; private init; }

    /// <summary>The peers that it refuses, with its own history and theirs.</summary>
    public IReadOnlyList<(string Peer, string Own, string Theirs)> OtherHistories { get; private init; } = [];

    /// <summary>Whether it has damaged files that it has not repaired yet; netcd only.</summary>
    public bool? IsDamaged { get; private init; }

    /// <summary>Whether its disk or its files may keep it from applying writes.</summary>
    public bool HasStorageFault => IsDiskFull == true || HasDiskFailed || IsDiskStalled == true || IsDamaged == true;

    /// <summary>Whether its scrub fails or does not end; netcd only.</summary>
    public bool? IsScrubOverdue { get; private init; }

    /// <summary>Whether the member has sent none.</summary>
    public bool IsEmpty { get; private init; }

    public bool? IsRepairing { get; private init; }

    /// <summary>The repairs that it has begun within a day; netcd only.</summary>
    public double? RecentRepairs { get; private init; }

    /// <summary>For how long a commit to its <c>db</c> has been running; netcd only.</summary>
    public double? CommitWaitSeconds { get; private init; }

    /// <summary>Whether a write or sync hangs; netcd only.</summary>
    public bool? IsDiskStalled { get; private init; }

    /// <summary>The share of their memory that the v2 keys take; netcd only.</summary>
    public double? V2MemoryShare { get; private init; }

    /// <summary>Whether its limits file has no error; null without one.</summary>
    public bool? HasValidLimits { get; private init; }

    /// <summary>The rules of that file that probably limit nobody.</summary>
    public double? IdleLimitRules { get; private init; }

    /// <summary>The free space on its disk; netcd only.</summary>
    public double? FreeBytes { get; private init; }

    /// <summary>The size of its data directory; netcd only.</summary>
    public double? UsedBytes { get; private init; }

    /// <summary>The size of the v3 data that counts toward the quota.</summary>
    public double? V3Bytes { get; private init; }

    public double? QuotaBytes { get; private init; }

    /// <summary>The share of its memory limit that the index of the v3 keys needs; netcd only.</summary>
    public double? IndexMemoryShare { get; private init; }

    /// <summary>The size of the used pages of its <c>db</c>.</summary>
    public double? BackendBytes { get; private init; }

    /// <summary>The size of the file <c>db</c>.</summary>
    public double? DatabaseBytes { get; private init; }

    public double? ResidentBytes { get; private init; }

    /// <summary>The gaps that it has found in the continuous backup since its start.</summary>
    public double? BackupGaps { get; private init; }

    /// <summary>All that the member has sent, for a command that needs more than these values.</summary>
    public PrometheusText All { get; private init; } = new("");

    /// <summary>The memory in which its files can be cached; netcd on Linux only.</summary>
    public double? PageCacheBytes { get; private init; }

    public double? V3Keys { get; private init; }

    public double? Revision { get; private init; }

    public double? CompactedRevision { get; private init; }

    /// <summary>Whether the member has applied a compaction since its start.</summary>
    public bool HasCompacted { get; private init; }

    /// <summary>The v3 puts and deletes since the member started.</summary>
    public double? V3Writes { get; private init; }

    /// <summary>The v3 ranges since the member started.</summary>
    public double? V3Reads { get; private init; }

    public double? V3Watchers { get; private init; }

    public double? CommitIndex { get; private init; }

    public double? AppliedIndex { get; private init; }

    public bool? IsLeader { get; private init; }

    /// <summary>The age of the oldest write that the continuous backup lacks. Only the member that writes it has this.</summary>
    public double? BackupLagSeconds { get; private init; }

    /// <summary>The age of the last write in the continuous backup.</summary>
    public double? BackupAgeSeconds { get; private init; }

    /// <summary>Whether it encrypts the backup, and has found a part in clear text.</summary>
    public bool? HasClearBackup { get; private init; }

    /// <summary>Whether it writes the backup, and has found lost or damaged objects there.</summary>
    public bool? IsBackupDamaged { get; private init; }

    /// <summary>Whether it writes the continuous backup; null without <c>--backup-url</c>.</summary>
    public bool? IsBackupWriter { get; private init; }

    /// <summary>Whether it has had a backup, and has started without <c>--backup-url</c>.</summary>
    public bool? LacksBackupUrl { get; private init; }

    /// <summary>Whether the backup that another member writes is missing where this one looks for it.</summary>
    public bool? IsApartFromBackup { get; private init; }

    /// <summary>Whether its requests to the backup's store fail, while another member writes.</summary>
    public bool? IsBackupUnreachable { get; private init; }

    /// <summary>The histories of the backup with writes that its cluster may lack. Only the writer has them.</summary>
    public IReadOnlyList<string> HistoriesLeftBehind { get; private init; } = [];

    /// <summary>When each of its certificate files expires, those of peers and CAs too; netcd only.</summary>
    public IReadOnlyList<(string File, DateTimeOffset End)> Certificates { get; private init; } = [];

    /// <summary>The IDs of the peers of which it refuses a second process; netcd only.</summary>
    public IReadOnlyList<string> DuplicatePeers { get; private init; } = [];

    /// <summary>The IDs of the peers whose data differed at the last comparison; netcd only.</summary>
    public IReadOnlyList<string> DifferentPeers { get; private init; } = [];

    /// <summary>The IDs of the peers whose data was equal at the last comparison; netcd only.</summary>
    public IReadOnlyList<string> EqualPeers { get; private init; } = [];

    /// <summary>The guards that have acted within the last minute; netcd only.</summary>
    public IReadOnlyList<(string Name, bool Refuses)> ActiveGuards { get; private init; } = [];

    /// <summary>The quotas of prefixes, in bytes or keys; netcd only.</summary>
    public IReadOnlyList<(string Prefix, string Unit, double Used, double Limit)> PrefixQuotas { get; private init; } = [];

    /// <summary>Returns the few values that gRPC reports.</summary>
    public static MemberHealthMetrics Of(ulong id, ulong leader, bool isLearner, long v3Bytes) => new()
    {
        MemberId = $"{id:x}",
        HasLeader = leader != 0,
        IsLeader = leader == id,
        IsLearner = isLearner,
        V3Bytes = v3Bytes,
    };

    /// <param name="text">Text in the Prometheus format; empty if the metrics are served only on another port.</param>
    public static MemberHealthMetrics Parse(string text)
    {
        var metrics = new PrometheusText(text);
        double? Number(string name) => metrics.Value(name);
        bool? Flag(string name) => Number(name) is { } number ? number != 0 : null;
        double? Counter(string name) => Number($"etcd_mvcc_{name}") ?? Number($"etcd_debugging_mvcc_{name}");
        IEnumerable<PrometheusText.Sample> Raised(string name) => metrics.Samples(name).Where(static sample => sample.Value == 1);

        var hasDiskFailed = Flag("netcd_server_disk_failed") == true;
        var isDiskFull = hasDiskFailed ? false : Flag("netcd_server_refuses_writes");
        return new MemberHealthMetrics
        {
            SyncSeconds = Number(
                "etcd_disk_wal_fsync_duration_seconds_sum") / Number("etcd_disk_wal_fsync_duration_seconds_count") is { } seconds
                && double.IsFinite(seconds) ? seconds : null,
            IsEmpty = text.Length == 0,
            MemberId = Raised("etcd_server_id").FirstOrDefault()?["server_id"],
            ActivePeers = metrics.Samples("etcd_network_active_peers").Any()
                ? [.. Raised("etcd_network_active_peers").Select(static sample => sample["Remote"])]
                : null,
            HasLeader = Flag("etcd_server_has_leader"),
            IsLearner = Flag("etcd_server_is_learner"),
            IsDiskFull = isDiskFull,
            HasDiskFailed = hasDiskFailed,
            IsDiskStalled = Flag("netcd_server_disk_stalled"),
            CommitWaitSeconds = Number("netcd_disk_backend_wait_seconds"),
            HasSlowDisk = Flag("netcd_server_slow_disk"),
            IsDamaged = Flag("netcd_disk_damaged"),
            IsScrubOverdue = Flag("netcd_disk_scrub_overdue"),
            IsRepairing = Flag("netcd_repair_in_progress"),
            RecentRepairs = Number("netcd_repairs_last_day"),
            V2MemoryShare = Number("netcd_v2_memory_bytes") / Number("netcd_v2_memory_limit_bytes"),
            HasValidLimits = Flag("netcd_client_limits_file_valid"),
            IdleLimitRules = Number("netcd_client_limits_idle_rules"),
            FreeBytes = Number("netcd_data_free_in_bytes"),
            UsedBytes = Number("netcd_data_size_in_bytes"),
            V3Bytes = Number("netcd_mvcc_size_in_bytes") ?? Number("etcd_mvcc_db_total_size_in_bytes"),
            IndexMemoryShare = Number("netcd_mvcc_index_memory_in_bytes") / Number("netcd_mvcc_index_memory_limit_in_bytes"),
            QuotaBytes = Number("etcd_server_quota_backend_bytes"),
            BackendBytes = Number("etcd_mvcc_db_total_size_in_use_in_bytes"),
            DatabaseBytes = Number("etcd_mvcc_db_total_size_in_bytes"),
            ResidentBytes = Number("process_resident_memory_bytes"),
            BackupGaps = Number("netcd_backup_gaps_total"),
            All = metrics,
            PageCacheBytes = Number("netcd_page_cache_limit_in_bytes"),
            V3Keys = Number("etcd_debugging_mvcc_keys_total"),
            Revision = Number("etcd_debugging_mvcc_current_revision"),
            HasCompacted = Number("etcd_debugging_mvcc_db_compaction_last") > 0,
            CompactedRevision = Number("etcd_debugging_mvcc_compact_revision"),
            V3Writes = Counter("put_total") + Counter("delete_total"),
            V3Reads = Counter("range_total"),
            V3Watchers = Number("etcd_debugging_mvcc_watcher_total"),
            CommitIndex = Number("etcd_server_proposals_committed_total"),
            AppliedIndex = Number("etcd_server_proposals_applied_total"),
            IsLeader = Flag("etcd_server_is_leader"),
            HasClearBackup = Flag("netcd_backup_clear_text_bases"),
            BackupLagSeconds = Number("netcd_backup_lag_seconds"),
            BackupAgeSeconds = Number("netcd_backup_last_write_age_seconds"),
            IsApartFromBackup = Flag("netcd_backup_is_apart"),
            IsBackupUnreachable = Flag("netcd_backup_is_unreachable"),
            Certificates = [.. ReadCertificates(metrics)],
            PrefixQuotas = [.. ReadPrefixQuotas(metrics, "bytes"), .. ReadPrefixQuotas(metrics, "keys")],
            ActiveGuards = [.. Raised("netcd_guard_active").Select(static sample => (sample["guard"], sample["action"] == "refuse"))],
            LacksBackupUrl = Flag("netcd_backup_url_missing"),
            IsBackupDamaged = Flag("netcd_backup_is_damaged"),
            IsBackupWriter = Flag("netcd_backup_is_writer"),
            HistoriesLeftBehind = [.. Raised("netcd_backup_history_left_behind").Select(static sample => sample["history"])],
            OtherHistories =
                [.. Raised("netcd_network_other_history").Select(static sample => (sample["From"], sample["local"], sample["remote"]))],
            DuplicatePeers = [.. Raised("netcd_network_duplicate_peer").Select(static sample => sample["From"])],
            EqualPeers = [.. from sample in metrics.Samples("netcd_hash_mismatch") where sample.Value == 0 select sample["To"]],
            DifferentPeers = [.. Raised("netcd_hash_mismatch").Select(static sample => sample["To"])],
        };
    }

    private static IEnumerable<(string, string, double, double)> ReadPrefixQuotas(PrometheusText metrics, string unit) =>
        from used in metrics.Samples($"netcd_prefix_{unit}")
        join limit in metrics.Samples($"netcd_prefix_limit_{unit}") on used["prefix"] equals limit["prefix"]
        select (used["prefix"], unit, used.Value, limit.Value);

    private static IEnumerable<(string File, DateTimeOffset End)> ReadCertificates(PrometheusText metrics) =>
        from sample in metrics.Samples("netcd_certificate_expiry_timestamp_seconds")
        where sample.Value >= 0 && sample.Value <= DateTimeOffset.MaxValue.ToUnixTimeSeconds()
        select (sample["file"], DateTimeOffset.FromUnixTimeSeconds((long)sample.Value));
}
