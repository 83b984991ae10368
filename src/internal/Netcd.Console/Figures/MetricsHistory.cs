using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Netcd.Console.Figures;

/// <summary>The last hour of a server's metrics, for the console's charts. Thread-safe.</summary>
public sealed class MetricsHistory : IDisposable
{
    private const int SamplesMax = 360;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Queue<Sample> _samples = new(SamplesMax);
    private readonly TimeProvider _time;
    private readonly Action<IBufferWriter<byte>> _writeMetrics;
    private readonly ITimer _timer;
    private (long Time, long Timestamp) _last;

    /// <param name="time">The clock that schedules the samples.</param>
    /// <param name="writeMetrics">Writes the body of <c>/metrics</c>.</param>
    public MetricsHistory(TimeProvider time, Action<IBufferWriter<byte>> writeMetrics)
    {
        ArgumentNullException.ThrowIfNull(time);
        (_time, _writeMetrics) = (time, writeMetrics);
        _timer = time.CreateTimer(static history => ((MetricsHistory)history!).TakeSample(), this, TimeSpan.Zero, Interval);
    }

    public void Dispose() => _timer.Dispose();

    /// <summary>Writes the metric names and the samples as JSON, oldest first.</summary>
    /// <param name="output">Receives the JSON.</param>
    /// <param name="after">Only samples later than this are written, in Unix seconds.</param>
    internal void Write(IBufferWriter<byte> output, long after)
    {
        Sample[] samples;
        lock (_gate)
        {
            samples = [.. _samples.Where(sample => sample.Time > after)];
        }

        using var json = new Utf8JsonWriter(output);
        json.WriteStartObject();
        json.WriteStartArray("figures"u8);
        foreach (var metric in ChartMetric.All)
        {
            json.WriteStringValue(metric.Name);
        }

        json.WriteEndArray();
        json.WriteStartArray("samples"u8);
        foreach (var sample in samples)
        {
            json.WriteStartArray();
            json.WriteNumberValue(sample.Time);
            foreach (var value in sample.Values)
            {
                json.WriteNumberValue(value);
            }

            json.WriteEndArray();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private void TakeSample()
    {
        var metrics = new ArrayBufferWriter<byte>();
        try
        {
            _writeMetrics(metrics);
        }
        catch (Exception failure) when (failure is AggregateException or InvalidOperationException)
        {
            return; // A metric cannot be read, perhaps because the server is stopping. That only leaves a gap in the charts.
        }

        var sample = new Sample(_time.GetUtcNow().ToUnixTimeSeconds(), Parse(Encoding.UTF8.GetString(metrics.WrittenSpan)));
        lock (_gate)
        {
            FollowClockStep(sample.Time);
            if (_samples.Count == SamplesMax)
            {
                _samples.Dequeue();
            }

            _samples.Enqueue(sample);
        }
    }

    /// <summary>Moves the earlier samples with the system clock, since the charts compute rates from their distances.</summary>
    private void FollowClockStep(long now)
    {
        var stepSeconds = now - _last.Time - (long)_time.GetElapsedTime(_last.Timestamp).TotalSeconds;
        _last = (now, _time.GetTimestamp());
        for (var left = Math.Abs(stepSeconds) > 2 ? _samples.Count : 0; left > 0; left--) // Rounding explains less.
        {
            var earlier = _samples.Dequeue();
            _samples.Enqueue(earlier with { Time = earlier.Time + stepSeconds });
        }
    }

    private static double[] Parse(string metrics)
    {
        var values = new double[ChartMetric.All.Count];
        foreach (var line in metrics.AsSpan().EnumerateLines())
        {
            var space = line.LastIndexOf(' ');
            if (line is ['#', ..] || space < 0
                || !double.TryParse(line[(space + 1)..], NumberStyles.Float, CultureInfo.InvariantCulture, out var value))
            {
                continue;
            }

            for (var i = 0; i < values.Length; i++)
            {
                values[i] += ChartMetric.All[i].Includes(line[..space]) ? value : 0;
            }
        }

        return values;
    }

    /// <summary>The values of all chart metrics at one time, in declaration order.</summary>
    private sealed record Sample(long Time, double[] Values);
}
