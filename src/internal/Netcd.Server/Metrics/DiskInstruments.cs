using System.Diagnostics.Metrics;
using Netcd.Disk;
using Netcd.Server.Counters;

namespace Netcd.Server.Metrics;

/// <summary>Metrics for the time to write the WAL, <c>db</c> and snapshots, with etcd's names and buckets.</summary>
public sealed class DiskInstruments
{
    private const string Syncs = "etcd_disk_wal_fsync_duration_seconds";

    private static readonly (TimeSpan First, int Count) Short = (TimeSpan.FromMilliseconds(1), 14);
    private static readonly (TimeSpan First, int Count) Long = (TimeSpan.FromMilliseconds(100), 10);

    private static readonly (DiskOperation Operation, string Name, string Help)[] Operations =
    [
        (DiskOperation.WalWrite, "etcd_disk_wal_write_duration_seconds", "The latency distributions of write called by WAL."),
        (DiskOperation.BackendCommit, "etcd_disk_backend_commit_duration_seconds",
            "The latency distributions of commit called by backend."),
        (DiskOperation.SnapshotSave, "etcd_debugging_snap_save_total_duration_seconds",
            "The total latency distributions of save called by snapshot."),
        (DiskOperation.SnapshotEncode, "etcd_debugging_snap_save_marshalling_duration_seconds",
            "The marshalling cost distributions of save called by snapshot."),
        (DiskOperation.SnapshotSync, "etcd_snap_fsync_duration_seconds", "The latency distributions of fsync called by snap."),
        (DiskOperation.ReceivedBackendSave, "etcd_snap_db_save_total_duration_seconds",
            "The total latency distributions of v3 snapshot save"),
        (DiskOperation.ReceivedBackendSync, "etcd_snap_db_fsync_duration_seconds", "The latency distributions of fsyncing .snap.db file"),
    ];

    private readonly Histogram<double> _syncs;
    private readonly Histogram<double>[] _operations = new Histogram<double>[Operations.Length];
    private long _writtenBytes;

    /// <param name="meter">The meter that owns the instruments.</param>
    internal DiskInstruments(Meter meter)
    {
        _syncs = DurationHistogram.Create(meter, Syncs, "The latency distributions of fsync called by WAL.", Short.First, Short.Count);
        foreach (var (operation, name, help) in Operations)
        {
            var (first, count) = operation == DiskOperation.ReceivedBackendSave ? Long : Short;
            _operations[(int)operation] = DurationHistogram.Create(meter, name, help, first, count);
        }

        meter.CreateObservableGauge( // A gauge in etcd too.
            "etcd_disk_wal_write_bytes_total", () => Volatile.Read(ref _writtenBytes), unit: "By", "Total number of bytes written in WAL.");
    }

    /// <summary>The names of the histograms.</summary>
    public static IEnumerable<string> Names => Operations.Select(static operation => operation.Name).Append(Syncs);

    internal void LogWritten(int bytes) => Interlocked.Add(ref _writtenBytes, bytes);

    internal void LogSynced(TimeSpan duration) => _syncs.Record(duration.TotalSeconds);

    internal void Record(DiskOperation operation, TimeSpan duration) => _operations[(int)operation].Record(duration.TotalSeconds);
}
