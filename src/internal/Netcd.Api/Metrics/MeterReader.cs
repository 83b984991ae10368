using System.Diagnostics.Metrics;

namespace Netcd.Api.Metrics;

/// <summary>Aggregates all measurements of one meter's instruments since startup. Thread-safe.</summary>
/// <remarks>The meter belongs to one server, not to the process, which may host several.</remarks>
public sealed class MeterReader : IDisposable
{
    /// <summary>The meter name that other listeners subscribe to.</summary>
    public const string Name = "netcd";

    private readonly Lock _gate = new();
    private readonly MeterListener _listener = new();
    private readonly SortedList<string, MetricFamily> _families = new(StringComparer.Ordinal);

    public MeterReader()
    {
        _listener.InstrumentPublished = (instrument, _) => Add(instrument);
        _listener.SetMeasurementEventCallback<long>(
            static (_, value, labels, family) => ((MetricFamily)family!).Record(value, labels));
        _listener.SetMeasurementEventCallback<double>(
            static (_, value, labels, family) => ((MetricFamily)family!).Record(value, labels));
        _listener.Start();
    }

    /// <summary>The meter to create instruments on. Their names must be unique, and their values long or double.</summary>
    public Meter Meter { get; } = new(Name);

    /// <summary>
    /// Makes a family export exactly the series with these labels, whether or not they have measurements. By default, a family exports
    /// each series that has been measured.
    /// </summary>
    public void DeclareSeries(string family, Func<IEnumerable<KeyValuePair<string, object?>[]>> labels)
    {
        lock (_gate)
        {
            _families[family].DeclaredLabels = labels;
        }
    }

    /// <summary>Writes the current values of all families, sorted by name.</summary>
    public void Write(PrometheusTextWriter text)
    {
        lock (_gate)
        {
            foreach (var family in _families.Values)
            {
                family.ClearObserved();
            }

            _listener.RecordObservableInstruments();
            foreach (var family in _families.Values)
            {
                family.Write(text);
            }
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        Meter.Dispose();
    }

    private void Add(Instrument instrument)
    {
        if (instrument.Meter != Meter)
        {
            return;
        }

        var family = new MetricFamily(instrument);
        lock (_gate)
        {
            _families.Add(instrument.Name, family);
        }

        _listener.EnableMeasurementEvents(instrument, family);
    }
}
