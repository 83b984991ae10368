using System.Diagnostics.Metrics;

namespace Netcd.Server.Counters;

/// <summary>Creates duration histograms in seconds, with exponential buckets that double.</summary>
public static class DurationHistogram
{
    /// <param name="meter">The meter that owns the histogram.</param>
    /// <param name="name">The name in <c>/metrics</c>.</param>
    /// <param name="help">The help text in <c>/metrics</c>.</param>
    /// <param name="firstBound">The upper bound of the first bucket.</param>
    /// <param name="bucketCount">The number of bounded buckets. An overflow bucket follows them.</param>
    public static Histogram<double> Create(Meter meter, string name, string help, TimeSpan firstBound, int bucketCount)
    {
        ArgumentNullException.ThrowIfNull(meter);
        var bounds = new double[bucketCount];
        for (var bucket = 0; bucket < bucketCount; bucket++)
        {
            bounds[bucket] = firstBound.TotalSeconds * (1L << bucket);
        }

        return meter.CreateHistogram(
            name, unit: "s", help, tags: null, new InstrumentAdvice<double> { HistogramBucketBoundaries = bounds });
    }
}
