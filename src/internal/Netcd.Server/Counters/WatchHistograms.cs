using System.Diagnostics.Metrics;

namespace Netcd.Server.Counters;

/// <summary>
/// Histograms of the time that watch streams take to send, under etcd's names. Records nothing until it is registered with a meter.
/// Thread-safe.
/// </summary>
public sealed class WatchHistograms
{
    private const string Prefix = "etcd_debugging_server_watch_send_loop_";
    private const string Events = $"{Prefix}watch_stream_duration_seconds";
    private const string PerEvent = $"{Prefix}watch_stream_duration_per_event_seconds";
    private const string Control = $"{Prefix}control_stream_duration_seconds";
    private const string Progress = $"{Prefix}progress_duration_seconds";

    private Histogram<double>? _events;
    private Histogram<double>? _perEvent;
    private Histogram<double>? _control;
    private Histogram<double>? _progress;

    /// <summary>The names of the instruments.</summary>
    public static IReadOnlyList<string> Names { get; } = [Events, PerEvent, Control, Progress];

    /// <summary>Records one pass in which a stream sent events to its watches.</summary>
    public void RecordEvents(long count, TimeSpan duration)
    {
        _events?.Record(duration.TotalSeconds);
        _perEvent?.Record(duration.TotalSeconds / count);
    }

    /// <summary>Records the handling of a client's request, such as the creation of a watch.</summary>
    public void RecordControl(TimeSpan duration) => _control?.Record(duration.TotalSeconds);

    /// <summary>Records a round of periodic progress notifications.</summary>
    public void RecordProgress(TimeSpan duration) => _progress?.Record(duration.TotalSeconds);

    internal void Register(Meter meter)
    {
        _events = Create(Events, "The time that a watch stream takes to send a batch of events.");
        _perEvent = Create(PerEvent, "The time that a watch stream takes to send a batch of events, per event.");
        _control = Create(Control, "The time that a watch stream takes to handle a request of its client.");
        _progress = Create(Progress, "The time that a watch stream takes to send periodic progress notifications.");

        Histogram<double> Create(string name, string help) =>
            DurationHistogram.Create(meter, name, help, TimeSpan.FromMilliseconds(1), bucketCount: 14);
    }
}
