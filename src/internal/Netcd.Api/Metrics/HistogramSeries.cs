using Netcd.GoText;

namespace Netcd.Api.Metrics;

/// <summary>A histogram of durations in seconds: a count per bucket, and the sum.</summary>
/// <param name="labels">The labels of the series.</param>
/// <param name="bounds">The upper bounds of the buckets, ascending. A final +Inf bucket is implied.</param>
internal sealed class HistogramSeries(ReadOnlySpan<KeyValuePair<string, object?>> labels, double[] bounds) : MetricSeries(labels)
{
    private readonly long[] _counts = new long[bounds.Length + 1];
    private long _sumTicks;

    private string[] FormattedBounds => field ??= [.. bounds.Append(double.PositiveInfinity).Select(GoFloat.FormatMetric)];

    public override void Record(double value)
    {
        var bucket = 0;
        while (bucket < bounds.Length && value > bounds[bucket])
        {
            bucket++;
        }

        Interlocked.Increment(ref _counts[bucket]);
        Interlocked.Add(ref _sumTicks, (long)Math.Round(value * TimeSpan.TicksPerSecond));
    }

    public override void Write(PrometheusTextWriter text, string name)
    {
        var total = 0L;
        for (var bucket = 0; bucket < _counts.Length; bucket++)
        {
            total += Interlocked.Read(ref _counts[bucket]);
            text.Bucket(name, Labels, FormattedBounds[bucket], total);
        }

        text.Sample(name + "_sum", Labels, TimeSpan.FromTicks(Interlocked.Read(ref _sumTicks)).TotalSeconds);
        text.Sample(name + "_count", Labels, total);
    }
}
