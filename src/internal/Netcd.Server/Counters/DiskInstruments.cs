using System.Diagnostics.Metrics;

namespace Netcd.Server.Counters;

/// <summary>Metrics for the time to persist the log, under etcd's names for its WAL and backend.</summary>
public sealed class DiskInstruments
{
    public const string Syncs = "etcd_disk_wal_fsync_duration_seconds";
    public const string Batches = "etcd_disk_backend_commit_duration_seconds";

    private const int BucketCount = 14;

    private static readonly TimeSpan FirstBound = TimeSpan.FromMilliseconds(1);

    private readonly Histogram<double> _syncs;
    private readonly Histogram<double> _batches;
    private long _writtenBytes;

    /// <param name="meter">The meter that owns the instruments.</param>
    internal DiskInstruments(Meter meter)
    {
        _syncs = DurationHistogram.Create(
            meter, Syncs, "The latency distributions of fsync called by WAL.", FirstBound, BucketCount);
        _batches = DurationHistogram.Create(
            meter, Batches, "The latency distributions of commit called by backend.", FirstBound, BucketCount);
        meter.CreateObservableGauge( // A gauge in etcd too.
            "etcd_disk_wal_write_bytes_total", () => Volatile.Read(ref _writtenBytes), unit: "By", "Total number of bytes written in WAL.");
    }

    internal void LogWritten(int bytes) => Interlocked.Add(ref _writtenBytes, bytes);

    internal void LogSynced(TimeSpan duration) => _syncs.Record(duration.TotalSeconds);

    internal void BatchSaved(TimeSpan duration) => _batches.Record(duration.TotalSeconds);
}
