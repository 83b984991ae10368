namespace Netcd.LoadTest.Measures;

/// <summary>Whether higher or lower values are better.</summary>
internal enum Better
{
    Higher,
    Lower,
}

/// <summary>One result of a measurement. Its name ends with its unit.</summary>
internal readonly record struct Metric(string Name, double Value, Better Better);

/// <summary>The results of one run of a workload on one server. Errors make it invalid.</summary>
internal sealed record Measurement(IReadOnlyList<Metric> Metrics, long ErrorCount);
