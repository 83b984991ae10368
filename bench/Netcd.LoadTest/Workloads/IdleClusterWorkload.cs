using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>Measures the CPU usage of an idle three-member cluster.</summary>
internal sealed class IdleClusterWorkload() : BenchWorkload("cidle")
{
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(60); // Startup JIT compilation has finished by then.
    private static readonly TimeSpan MeasureTime = TimeSpan.FromSeconds(10);

    public override Measurement Measure(BenchTarget target)
    {
        using var cluster = target.StartCluster();
        Thread.Sleep(SettleTime);
        var cpuBefore = cluster.Cpu;
        Thread.Sleep(MeasureTime);
        var cpu = cluster.Cpu - cpuBefore;
        return new Measurement(
            [new("CPU of all ms/s", cpu.TotalMilliseconds / MeasureTime.TotalSeconds, Better.Lower)], ErrorCount: 0);
    }
}
