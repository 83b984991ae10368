using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>A load pattern and the metrics measured under it.</summary>
internal abstract class BenchWorkload(string name)
{
    public string Name => name;

    /// <summary>Runs one measurement. Call on the main thread.</summary>
    public abstract Measurement Measure(BenchTarget target);
}
