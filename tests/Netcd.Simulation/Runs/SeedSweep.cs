using System.Diagnostics;

namespace Netcd.Simulation.Runs;

/// <summary>Runs seeds sequentially or in parallel until one fails.</summary>
internal static class SeedSweep
{
    /// <summary>Runs the seeds and returns their combined statistics.</summary>
    /// <param name="first">The first run. The others differ in their seeds.</param>
    /// <param name="count">The number of seeds.</param>
    /// <param name="timeMax">The time after which no new seed is started.</param>
    /// <param name="parallel">The number of seeds run at once.</param>
    /// <param name="onProgress">Called with the totals after every thousand seeds.</param>
    public static RunStatistics Run(SimulationOptions first, long count, TimeSpan timeMax, int parallel, Action<RunStatistics> onProgress)
    {
        var watch = Stopwatch.StartNew();
        var gate = new Lock();
        var sum = RunStatistics.None;
        var next = -1L;
        Exception? failure = null;
        var workers = Enumerable.Range(0, parallel).Select(_ => new Thread(Work)).ToArray();
        foreach (var worker in workers)
        {
            worker.Start();
        }

        foreach (var worker in workers)
        {
            worker.Join();
        }

        return failure is null ? sum : throw failure;

        void Work()
        {
            try
            {
                while (Volatile.Read(ref failure) is null && watch.Elapsed < timeMax && Interlocked.Increment(ref next) is var number
                    && number < count)
                {
                    var statistics = SeedRun.Run(first with { Seed = first.Seed + (ulong)number });
                    lock (gate)
                    {
                        sum += statistics;
                        if (sum.Runs % 1000 == 0)
                        {
                            onProgress(sum);
                        }
                    }
                }
            }
            catch (SimulationFailedException found)
            {
                Volatile.Write(ref failure, found);
            }
        }
    }
}
