using System.Diagnostics;

namespace Netcd.LoadTest.Measures;

/// <summary>Request latencies, stored as Stopwatch ticks.</summary>
internal sealed class Latencies
{
    private readonly List<long> _ticks = [];
    private bool _sorted;

    public int Count => _ticks.Count;

    public double MeanMs => _ticks.Count == 0 ? 0 : Stopwatch.GetElapsedTime(0, _ticks.Sum() / _ticks.Count).TotalMilliseconds;

    public static Latencies Of(Latencies[] parts)
    {
        var all = new Latencies();
        Array.ForEach(parts, all.Add);
        return all;
    }

    public Metric[] Summarize(string name) =>
    [
        new($"{name}, count", Count, Better.Higher),
        new($"{name}, p50 ms", PercentileMs(percent: 50), Better.Lower),
        new($"{name}, p99 ms", PercentileMs(percent: 99), Better.Lower),
        new($"{name}, longest ms", PercentileMs(percent: 100), Better.Lower),
    ];

    public void Add(long ticks)
    {
        _ticks.Add(ticks);
        _sorted = false;
    }

    public void Add(Latencies others)
    {
        _ticks.AddRange(others._ticks);
        _sorted = false;
    }

    /// <summary>Returns a percentile in milliseconds. 100 gives the maximum.</summary>
    public double PercentileMs(double percent)
    {
        if (_ticks.Count == 0)
        {
            return 0;
        }

        if (!_sorted)
        {
            _ticks.Sort();
            _sorted = true;
        }

        var rank = (int)Math.Ceiling(percent / 100 * _ticks.Count);
        return Stopwatch.GetElapsedTime(0, _ticks[Math.Clamp(rank - 1, 0, _ticks.Count - 1)]).TotalMilliseconds;
    }
}
