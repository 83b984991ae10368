using System.Buffers;
using System.Diagnostics.Metrics;
using System.Text;
using Netcd.Api.Metrics;
using Netcd.Server.Counters;

namespace Netcd.Api.Tests.Metrics;

/// <summary>Tests how instrument measurements appear in <c>/metrics</c>.</summary>
public sealed class MeterReaderTests : IDisposable
{
    private readonly MeterReader _reader = new();

    public void Dispose() => _reader.Dispose();

    [Fact]
    public void Families_are_sorted_by_name_and_have_help_and_type()
    {
        var b = _reader.Meter.CreateCounter<long>("b_total", unit: null, "Some b.");
        _reader.Meter.CreateObservableGauge("a", () => 1_500_000L, unit: null, "An a.");
        b.Add(1, new KeyValuePair<string, object?>("kind", "x"));
        b.Add(2, new("kind", "w"), new("code", 404));
        b.Add(1, new KeyValuePair<string, object?>("kind", "x"));

        Assert.Equal(
            "# HELP a An a.\n# TYPE a gauge\na 1.5e+06\n# HELP b_total Some b.\n# TYPE b_total counter\n"
            + "b_total{kind=\"w\",code=\"404\"} 2\nb_total{kind=\"x\"} 2\n",
            Read());
    }

    [Fact]
    public void Histogram_buckets_are_cumulative()
    {
        var durations = DurationHistogram.Create(_reader.Meter, "a_seconds", "An a.", TimeSpan.FromMilliseconds(1), bucketCount: 2);
        foreach (var milliseconds in (double[])[1, 1.5, 3000])
        {
            durations.Record(TimeSpan.FromMilliseconds(milliseconds).TotalSeconds, new KeyValuePair<string, object?>("To", "b"));
        }

        Assert.Equal(
            "# HELP a_seconds An a.\n# TYPE a_seconds histogram\n"
            + "a_seconds_bucket{To=\"b\",le=\"0.001\"} 1\na_seconds_bucket{To=\"b\",le=\"0.002\"} 2\n"
            + "a_seconds_bucket{To=\"b\",le=\"+Inf\"} 3\na_seconds_sum{To=\"b\"} 3.0025\na_seconds_count{To=\"b\"} 3\n",
            Read());
    }

    [Fact]
    public void Only_expected_series_are_shown_even_without_measurements()
    {
        var counter = _reader.Meter.CreateCounter<long>("a_total", unit: null, "Some a.");
        KeyValuePair<string, object?>[] present = [new("To", "new")];
        _reader.DeclareSeries("a_total", () => [present]);
        counter.Add(7, new KeyValuePair<string, object?>("To", "gone"));

        Assert.Equal("# HELP a_total Some a.\n# TYPE a_total counter\na_total{To=\"new\"} 0\n", Read());
    }

    [Fact]
    public void A_series_disappears_when_its_observable_instrument_stops_reporting_it()
    {
        Measurement<long>[] measurements = [new(1, new KeyValuePair<string, object?>("version", "3.4"))];
        _reader.Meter.CreateObservableGauge("a", () => measurements, unit: null, "An a.");
        Assert.EndsWith("\na{version=\"3.4\"} 1\n", Read());

        measurements = [];

        Assert.Equal("", Read());
    }

    [Fact]
    public void Other_meters_are_ignored()
    {
        using var other = new MeterReader();
        other.Meter.CreateCounter<long>("a_total").Add(1);

        Assert.Equal("", Read());
    }

    [Fact]
    public void Concurrent_measurements_are_not_lost()
    {
        var counter = _reader.Meter.CreateCounter<long>("a_total", unit: null, "Some a.");

        Parallel.For(0, 10_000, i => counter.Add(1, new KeyValuePair<string, object?>("kind", i % 4)));

        Assert.EndsWith(string.Concat(Enumerable.Range(0, 4).Select(kind => $"a_total{{kind=\"{kind}\"}} 2500\n")), Read());
    }

    private string Read()
    {
        var output = new ArrayBufferWriter<byte>();
        _reader.Write(new PrometheusTextWriter(output));
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }
}
