using System.Diagnostics.Metrics;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Requests;
using Netcd.Server.Counters;
using Netcd.Server.V3.Leases;

namespace Netcd.Server.Metrics;

/// <summary>Metrics for the v3 store, under etcd's names. Only for members that serve v3.</summary>
internal static class MvccInstruments
{
    private static readonly RangeRequest CountAllKeys =
        new(new KeyRange(Key: default, End: new byte[] { 0 })) { CountOnly = true };

    public static void Add(Meter meter, MvccReader revisions, MvccCounters counts, LeaseClocks leases)
    {
        AddGauge("etcd_debugging_mvcc_current_revision", () => revisions.CurrentRevision, "The current revision of store.");
        AddGauge(
            "etcd_debugging_mvcc_compact_revision", () => Math.Max(revisions.CompactedRevision, 0),
            "The revision of the last compaction in store.");
        AddGauge("etcd_debugging_mvcc_keys_total", () => revisions.Range(CountAllKeys) is V3Result.Found found ? found.Count : 0,
            "Total number of keys.");
        AddGauge("etcd_debugging_mvcc_watch_stream_total", () => counts.WatchStreams, "Total number of watch streams.");
        AddGauge("etcd_debugging_mvcc_watcher_total", () => counts.Watches, "Total number of watchers.");
        AddGauge("etcd_debugging_mvcc_slow_watcher_total", () => counts.SlowWatches, "Total number of unsynced slow watchers.");
        AddGauge("etcd_debugging_mvcc_pending_events_total", () => counts.PendingEvents, "Total number of pending events to be sent.");
        AddGauge("etcd_mvcc_db_open_read_transactions", () => revisions.OpenReads, "The number of currently open read transactions");
        AddCounter("etcd_debugging_mvcc_db_compaction_keys_total", () => counts.CompactedChanges, "Total number of db keys compacted.");
        AddGauge("netcd_mvcc_size_in_bytes", () => revisions.ReadSize().Bytes, "Size of the v3 data that counts toward the quota.");
        meter.CreateObservableGauge(
            "netcd_mvcc_alarm", () => (Measurement<long>[])[ReadAlarm(AlarmKind.NoSpace), ReadAlarm(AlarmKind.Corrupt)],
            unit: null, "Whether an alarm is raised in the cluster. 1 if it is, 0 otherwise.");
        AddGauge("netcd_mvcc_leases", () => revisions.Leases.List().Count, "Count of currently active leases.");
        AddGauge(
            "etcd_debugging_mvcc_total_put_size_in_bytes", () => counts.PutBytes, "The total size of put kv pairs seen by this member.");
        AddCounter("etcd_debugging_mvcc_events_total", () => counts.Events, "Total number of events sent by this member.");
        AddCounter("etcd_debugging_lease_granted_total", () => counts.GrantedLeases, "The total number of granted leases.");
        AddCounter("etcd_debugging_lease_revoked_total", () => counts.RevokedLeases, "The total number of revoked leases.");
        AddCounter("etcd_debugging_lease_renewed_total", () => leases.Renewed, "The number of renewed leases seen by the leader.");
        AddCounter("etcd_debugging_server_lease_expired_total", () => leases.Expired, "The total number of expired leases.");
        counts.Times.Register(meter);
        counts.RequestTimes.Register(meter);
        counts.WatchTimes.Register(meter);
        foreach (var prefix in (string[])["etcd_mvcc_", "etcd_debugging_mvcc_"])
        {
            AddCounter($"{prefix}delete_total", () => counts.Deletes, "Total number of deletes seen by this member.");
            AddCounter($"{prefix}put_total", () => counts.Puts, "Total number of puts seen by this member.");
            AddCounter($"{prefix}range_total", () => counts.Ranges, "Total number of ranges seen by this member.");
            AddCounter($"{prefix}txn_total", () => counts.Txns, "Total number of txns seen by this member.");
        }

        Measurement<long> ReadAlarm(AlarmKind kind) =>
            new(revisions.Alarms.Has(kind) ? 1 : 0, new KeyValuePair<string, object?>("alarm", new Alarm(Member: 0, kind).Name));

        void AddGauge(string name, Func<long> read, string help) => meter.CreateObservableGauge(name, read, unit: null, help);

        void AddCounter(string name, Func<long> read, string help) => meter.CreateObservableCounter(name, read, unit: null, help);
    }
}
