using System.Diagnostics.Metrics;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;

namespace Netcd.Server.Metrics;

/// <summary>The metrics of the continuous backup, if the member has one or should have one.</summary>
internal static class ArchiveInstruments
{
    public static void Add(Meter meter, Member member)
    {
        if (member.ArchiveStatus is null && !member.LacksBackupUrl)
        {
            return;
        }

        var stopped = new ArchiveStatus(IsWriter: false, LastWrite: null, BehindSince: null, Gaps: 0);
        Add(meter, () => member.ArchiveStatus ?? stopped);
        meter.CreateObservableGauge(
            "netcd_backup_url_missing", () => member.LacksBackupUrl ? 1.0 : 0, unit: null,
            "Whether this member has had a backup, and has started without --backup-url.");
    }

    public static void Add(Meter meter, Func<ArchiveStatus?> readStatus)
    {
        AddGauge("netcd_backup_is_writer", "Whether this member writes the backup.", static status => status.IsWriter ? 1 : 0);
        AddGauge(
            "netcd_backup_lag_seconds",
            "On the writer, the age of the oldest write that the backup lacks; 0 if it has all.",
            status => status.IsWriter ? status.Lag?.TotalSeconds ?? 0 : null);
        AddGauge(
            "netcd_backup_last_write_age_seconds",
            "On the writer, the age of the last write in the backup.",
            status => status.IsWriter ? status.LastWriteAge?.TotalSeconds : null);
        AddGauge(
            "netcd_backup_clear_text_bases",
            "On a writer with a key, the bases at its --backup-url that are not encrypted.",
            static status => status.ClearBases);
        AddGauge(
            "netcd_backup_is_apart",
            "Whether the backup that another member writes is missing at this member's --backup-url.",
            static status => status.IsApart ? 1 : 0);
        AddGauge(
            "netcd_backup_is_unreachable",
            "Whether the requests of this member to the store fail, while another member writes the backup.",
            static status => status.IsUnreachable ? 1 : 0);
        AddGauge(
            "netcd_backup_histories_left_behind",
            "On the writer, how many histories of the backup may have writes that this cluster lacks.",
            static status => status.IsWriter ? status.LeftBehind.Count : 0);
        AddGauge(
            "netcd_backup_snapshot_failed",
            "On the writer, whether the last base, or an agent's last snapshot of etcd, has failed.",
            static status => status.IsWriter && status.SnapshotFailure is not null ? 1 : 0);
        AddGauge(
            "netcd_backup_is_damaged",
            "On the writer, whether a base, a kept point or the latest point is damaged.",
            static status => status.IsWriter && status.Damage is not null ? 1 : 0);
        AddGauge(
            "netcd_backup_base_read_timestamp_seconds",
            "On a member that writes, when a base was last read; 0 if never.",
            static status => status.IsWriter ? status.LastReadingMs / 1000 : null);
        AddVerification(
            "netcd_backup_verification_timestamp_seconds",
            "On the writer, when the backup was last verified; 0 if it never was.",
            static last => last?.Time.ToUnixTimeSeconds());
        AddVerification(
            "netcd_backup_verification_duration_seconds", "How long that verification took.", static last => last?.Duration.TotalSeconds);
        AddVerification(
            "netcd_backup_verification_failed", "Whether that verification has failed.", static last => last?.HasFailed == true ? 1 : 0);
        meter.CreateObservableGauge(
            "netcd_backup_history_left_behind",
            () => (readStatus() is { IsWriter: true } status ? status.LeftBehind : [])
                .Select(static history => new Measurement<double>(1, new KeyValuePair<string, object?>("history", history))),
            unit: null,
            "On the writer, 1 for each of those histories.");
        meter.CreateObservableCounter(
            "netcd_backup_gaps_total", () => readStatus() is { } status ? status.Gaps + status.Losses : 0, unit: null,
            "Gaps and lost objects in the backup.");

        void AddVerification(string name, string help, Func<Verification?, double?> read) =>
            AddGauge(name, help, status => status.IsWriter ? read(Verification.Decisive(status.Verifications ?? [])) ?? 0 : null);

        void AddGauge(string name, string help, Func<ArchiveStatus, double?> read) => meter.CreateObservableGauge(
            name,
            () => readStatus() is { } status && read(status) is { } value ? [new(value)] : Array.Empty<Measurement<double>>(),
            unit: null,
            help);
    }
}
