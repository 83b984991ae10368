using System.Diagnostics.Metrics;

namespace Netcd.Api.Metrics;

/// <summary>The series of one instrument, one for each combination of labels. Thread-safe.</summary>
internal sealed class MetricFamily(Instrument instrument)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, MetricSeries> _observed = new(StringComparer.Ordinal); // Used only within a scrape.
    private MetricSeries[] _series = []; // Copy-on-write, so that recording takes no lock.

    /// <summary>The labels of the series to export; null to export those that have been measured.</summary>
    public Func<IEnumerable<KeyValuePair<string, object?>[]>>? DeclaredLabels { get; set; }

    private string Type => instrument switch
    {
        Histogram<double> => "histogram",
        Counter<long> or ObservableCounter<long> or ObservableCounter<double> => "counter",
        Gauge<long> or ObservableGauge<long> or ObservableGauge<double> => "gauge",
        _ => throw new NotSupportedException($"{instrument.GetType()} has no form in /metrics."),
    };

    public void Record(double value, ReadOnlySpan<KeyValuePair<string, object?>> labels) => SeriesOf(labels).Record(value);

    /// <summary>
    /// Clears the series of an observable instrument before it is polled again, because it may no longer report all of them.
    /// </summary>
    public void ClearObserved() => _observed.Clear();

    public void Write(PrometheusTextWriter text)
    {
        var shown = DeclaredLabels?.Invoke().Select(labels => SeriesOf(labels)) ?? Volatile.Read(ref _series).Concat(_observed.Values);
        MetricSeries[] sorted = [.. shown.OrderBy(series => series.Labels, StringComparer.Ordinal)];
        if (sorted.Length == 0)
        {
            return; // The Prometheus client also omits a family without series.
        }

        text.Family(instrument.Name, instrument.Description ?? "", Type);
        foreach (var series in sorted)
        {
            series.Write(text, instrument.Name);
        }
    }

    private MetricSeries SeriesOf(ReadOnlySpan<KeyValuePair<string, object?>> labels) =>
        instrument.IsObservable ? Observe(labels) : Find(Volatile.Read(ref _series), labels) ?? Add(labels);

    /// <summary>An observable instrument may have thousands of series.</summary>
    private MetricSeries Observe(ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        var series = new ObservedSeries(labels);
        return _observed.TryAdd(series.Labels, series) ? series : _observed[series.Labels];
    }

    /// <summary>Finds a series by linear search, which is fastest for so few.</summary>
    private static MetricSeries? Find(MetricSeries[] all, ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        foreach (var series in all)
        {
            if (series.Matches(labels))
            {
                return series;
            }
        }

        return null;
    }

    private MetricSeries Add(ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        lock (_gate)
        {
            if (Find(_series, labels) is { } existing)
            {
                return existing;
            }

            MetricSeries added = instrument switch
            {
                Histogram<double> { Advice.HistogramBucketBoundaries: { } bounds } => new HistogramSeries(labels, [.. bounds]),
                Counter<long> => new CounterSeries(labels),
                _ => new ObservedSeries(labels),
            };
            Volatile.Write(ref _series, [.. _series, added]);
            return added;
        }
    }
}
