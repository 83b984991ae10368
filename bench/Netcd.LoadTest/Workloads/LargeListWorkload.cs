using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>Measures fixed-rate PUTs while one client repeatedly lists 100,000 keys.</summary>
internal sealed class LargeListWorkload(string name, IKeyApi api, TimeSpan duration) : BenchWorkload(name)
{
    private const int KeyCount = 100_000;
    private const string Prefix = "large";

    public override Measurement Measure(BenchTarget target)
    {
        using var server = api.Resolve(target).StartPrepared();
        var fill = api.Fill(server, Prefix, KeyCount);

        using var puts = api.StartFixedRatePuts(server);
        var cpuBefore = server.Cpu;
        var lists = api.ListAll(server, Prefix, duration);
        var cpu = server.Cpu - cpuBefore;
        puts.Stop();
        var isComplete = lists.BodyBytes / lists.Latencies.Count > (long)KeyCount * BenchTarget.ValueBytes;
        return new Measurement(
            [
                new($"{api.ListName} p50 ms", lists.Latencies.PercentileMs(percent: 50), Better.Lower),
                new($"server CPU ms/{api.ListName}", cpu.TotalMilliseconds / lists.Latencies.Count, Better.Lower),
                new($"longest {api.PutName} ms", puts.Latencies.PercentileMs(percent: 100), Better.Lower),
                new("RSS MB", server.RssMB, Better.Lower),
            ],
            fill.ErrorCount + lists.ErrorCount + puts.ErrorCount + (isComplete ? 0 : 1));
    }
}
