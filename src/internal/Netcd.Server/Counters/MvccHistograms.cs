using System.Diagnostics.Metrics;

namespace Netcd.Server.Counters;

/// <summary>
/// Metrics of v3 hashes, compactions, snapshots, defragmentations and lease TTLs, under etcd's names. Records nothing until it is
/// registered with a meter. Thread-safe.
/// </summary>
public sealed class MvccHistograms
{
    private Histogram<double>? _hashes;
    private Histogram<double>? _keyHashes;
    private Histogram<double>? _leases;
    private Histogram<double>? _compactions;
    private Histogram<double>? _compactionPauses;
    private Histogram<double>? _compactionStarts;
    private Histogram<double>? _snapshots;
    private Histogram<double>? _defragmentations;
    private long _lastCompactionSeconds;
    private int _defragmenting;

    /// <summary>The names of the instruments.</summary>
    public static IReadOnlyList<string> Names { get; } =
    [
        "etcd_mvcc_hash_duration_seconds", "etcd_mvcc_hash_rev_duration_seconds", "etcd_debugging_lease_ttl_total",
        "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds", "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
        "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds", "etcd_disk_backend_snapshot_duration_seconds",
        "etcd_disk_backend_defrag_duration_seconds",
    ];

    /// <summary>Records the duration of hashing the whole database.</summary>
    public void RecordHash(TimeSpan duration) => _hashes?.Record(duration.TotalSeconds);

    /// <summary>Records the duration of hashing the keys at a revision.</summary>
    public void RecordKeyHash(TimeSpan duration) => _keyHashes?.Record(duration.TotalSeconds);

    /// <summary>Records how long all of <c>db</c> was read for a backup or a follower.</summary>
    public void RecordSnapshot(TimeSpan duration) => _snapshots?.Record(duration.TotalSeconds);

    /// <summary>Counts a call of <c>Defragment</c> until <see cref="EndDefragmentation"/>.</summary>
    public void BeginDefragmentation() => Interlocked.Increment(ref _defragmenting);

    public void EndDefragmentation(TimeSpan duration)
    {
        Interlocked.Decrement(ref _defragmenting);
        _defragmentations?.Record(duration.TotalSeconds);
    }

    internal void RecordLeaseTtl(long ttlSeconds) => _leases?.Record(ttlSeconds);

    /// <summary>Records a finished compaction.</summary>
    /// <param name="duration">The time since its entry was applied.</param>
    /// <param name="now">The time of its end.</param>
    internal void RecordCompaction(TimeSpan duration, DateTimeOffset now)
    {
        Volatile.Write(ref _lastCompactionSeconds, now.ToUnixTimeSeconds());
        _compactions?.Record(duration.TotalMilliseconds);
    }

    /// <summary>Records one step of a compaction, during which applying was paused.</summary>
    internal void RecordCompactionStep(TimeSpan duration) => _compactionPauses?.Record(duration.TotalMilliseconds);

    /// <summary>Records the marking of compacted records, during which applying was also paused.</summary>
    internal void RecordCompactionStart(TimeSpan duration) => _compactionStarts?.Record(duration.TotalMilliseconds);

    internal void Register(Meter meter)
    {
        _hashes = Create(0, "The latency distribution of storage hash operation.", firstBound: 0.01, boundCount: 15);
        _keyHashes = Create(1, "The latency distribution of storage hash by revision operation.", firstBound: 0.01, boundCount: 15);
        _leases = Create(2, "Bucketed histogram of lease TTLs.", firstBound: 1, boundCount: 24);
        _compactions = Create(3, "Bucketed histogram of db compaction total duration.", firstBound: 100, boundCount: 14);
        _compactionPauses = Create(4, "Bucketed histogram of db compaction pause duration.", firstBound: 1, boundCount: 13);
        _compactionStarts = Create(5, "Bucketed histogram of index compaction pause duration.", firstBound: 0.5, boundCount: 14);
        _snapshots = Create(6, "The latency distribution of backend snapshots.", firstBound: 0.01, boundCount: 17);
        _defragmentations = Create(7, "The latency distribution of backend defragmentation.", firstBound: 0.1, boundCount: 13);
        meter.CreateObservableGauge(
            "etcd_debugging_mvcc_db_compaction_last", () => Volatile.Read(ref _lastCompactionSeconds),
            unit: null, "The unix time of the last db compaction. Resets to 0 on start.");
        meter.CreateObservableGauge(
            "etcd_disk_defrag_inflight", () => Volatile.Read(ref _defragmenting) > 0 ? 1L : 0,
            unit: null, "Whether or not defrag is active on the member. 1 means active, 0 means not.");

        Histogram<double> Create(int name, string help, double firstBound, int boundCount) => meter.CreateHistogram(
            Names[name], unit: null, help, tags: null, new InstrumentAdvice<double>
            {
                HistogramBucketBoundaries = [.. Enumerable.Range(0, boundCount).Select(bound => firstBound * (1L << bound))],
            });
    }
}
