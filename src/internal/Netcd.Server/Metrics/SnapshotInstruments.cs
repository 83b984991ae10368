using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Netcd.Raft;
using Netcd.Server.Counters;
using Netcd.Transport.Statistics;

namespace Netcd.Server.Metrics;

/// <summary>Metrics for the snapshots that go to and come from peers, under etcd's names. Thread-safe.</summary>
internal sealed class SnapshotInstruments
{
    private readonly Direction _sent;
    private readonly Direction _received;

    public SnapshotInstruments(Meter meter)
    {
        _sent = new Direction(meter, "send", label: "To");
        _received = new Direction(meter, "receive", label: "From");
        meter.CreateObservableGauge(
            "etcd_server_snapshot_apply_in_progress_total", () => _received.IsInFlight ? 1L : 0,
            unit: null, "1 if the server is applying the incoming snapshot. 0 if none.");
    }

    /// <summary>Also gets the duration of each send, since that reads all of <c>db</c>.</summary>
    public MvccHistograms? Backend { get; set; }

    public void Record(SnapshotTransfer transfer)
    {
        (transfer.IsSent ? _sent : _received).Record(transfer);
        if (transfer is { IsSent: true, Duration: { } duration })
        {
            Backend?.RecordSnapshot(duration);
        }
    }

    private sealed class Direction
    {
        private readonly ConcurrentDictionary<MemberId, long> _inFlight = new();
        private readonly string _label;
        private readonly Counter<long> _successes;
        private readonly Counter<long> _failures;
        private readonly Histogram<double> _durations;

        public Direction(Meter meter, string verb, string label)
        {
            var prefix = $"etcd_network_snapshot_{verb}";
            _label = label;
            _successes = meter.CreateCounter<long>($"{prefix}_success", unit: null, $"Total number of successful snapshot {verb}s");
            _failures = meter.CreateCounter<long>($"{prefix}_failures", unit: null, $"Total number of snapshot {verb} failures");
            _durations = DurationHistogram.Create(
                meter, $"{prefix}_total_duration_seconds", $"Total latency distributions of v3 snapshot {verb}s",
                TimeSpan.FromMilliseconds(100), bucketCount: 10);
            meter.CreateObservableGauge(
                $"{prefix}_inflights_total", () => _inFlight.Select(peer => new Measurement<long>(peer.Value, LabelOf(peer.Key))),
                unit: null, $"Total number of inflight snapshot {verb}s");
        }

        public bool IsInFlight => _inFlight.Any(static peer => peer.Value > 0);

        public void Record(SnapshotTransfer transfer)
        {
            var change = transfer.Duration is null ? 1 : -1;
            _inFlight.AddOrUpdate(transfer.Peer, change, (_, count) => count + change);
            if (transfer is { HasSucceeded: true, Duration: { } duration })
            {
                _successes.Add(1, LabelOf(transfer.Peer));
                _durations.Record(duration.TotalSeconds, LabelOf(transfer.Peer));
            }
            else if (transfer.Duration is not null)
            {
                _failures.Add(1, LabelOf(transfer.Peer));
            }
        }

        private KeyValuePair<string, object?> LabelOf(MemberId peer) => new(_label, peer.ToString());
    }
}
