namespace Netcd.PauseTest;

/// <summary>The write latencies and GC pauses of one run.</summary>
/// <param name="LongestWrite">
/// The maximum latency. Measured from the scheduled start, so a pause counts for every write that it delayed.
/// </param>
/// <param name="P9999Write">The 99.99th percentile latency.</param>
/// <param name="TotalGcPause">The total GC pause time.</param>
/// <param name="LongestGcPause">The longest single GC pause.</param>
internal sealed record PauseResults(TimeSpan LongestWrite, TimeSpan P9999Write, TimeSpan TotalGcPause, TimeSpan LongestGcPause);
