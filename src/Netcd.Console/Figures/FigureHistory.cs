using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Netcd.Console.Figures;

/// <summary>What a server has measured in the last hour, for the charts. Thread-safe.</summary>
public sealed class FigureHistory : IDisposable
{
    private const int SamplesMax = 360;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Queue<Sample> _samples = new(SamplesMax);
    private readonly TimeProvider _time;
    private readonly Action<IBufferWriter<byte>> _writeMetrics;
    private readonly ITimer _timer;

    /// <param name="time">Says when to measure.</param>
    /// <param name="writeMetrics">Writes what <c>/metrics</c> answers.</param>
    public FigureHistory(TimeProvider time, Action<IBufferWriter<byte>> writeMetrics)
    {
        ArgumentNullException.ThrowIfNull(time);
        (_time, _writeMetrics) = (time, writeMetrics);
        _timer = time.CreateTimer(static history => ((FigureHistory)history!).Take(), this, TimeSpan.Zero, Interval);
    }

    public void Dispose() => _timer.Dispose();

    /// <summary>Writes the names of the figures and their values, oldest first, as JSON.</summary>
    /// <param name="output">Takes the JSON.</param>
    /// <param name="after">Leaves out what is not later than this, in seconds since 1970.</param>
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
        foreach (var figure in Figure.All)
        {
            json.WriteStringValue(figure.Name);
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

    private void Take()
    {
        var metrics = new ArrayBufferWriter<byte>();
        try
        {
            _writeMetrics(metrics);
        }
        catch (Exception failure) when (failure is AggregateException or InvalidOperationException)
        {
            return; // Some figure can't be read now, perhaps since the server stops: that is a gap in the charts and no more.
        }

        var sample = new Sample(_time.GetUtcNow().ToUnixTimeSeconds(), Read(Encoding.UTF8.GetString(metrics.WrittenSpan)));
        lock (_gate)
        {
            if (_samples.Count == SamplesMax)
            {
                _samples.Dequeue();
            }

            _samples.Enqueue(sample);
        }
    }

    private static double[] Read(string metrics)
    {
        var values = new double[Figure.All.Count];
        foreach (var line in metrics.AsSpan().EnumerateLines())
        {
            var blank = line.LastIndexOf(' ');
            if (line is ['#', ..] || blank < 0
                || !double.TryParse(line[(blank + 1)..], NumberStyles.Float, CultureInfo.InvariantCulture, out var value))
            {
                continue;
            }

            for (var place = 0; place < values.Length; place++)
            {
                values[place] += Figure.All[place].Includes(line[..blank]) ? value : 0;
            }
        }

        return values;
    }

    /// <summary>All figures at one moment, in their order.</summary>
    private sealed record Sample(long Time, double[] Values);
}
