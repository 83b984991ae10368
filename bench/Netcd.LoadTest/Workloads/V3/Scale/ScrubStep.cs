using System.Diagnostics;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;

namespace Netcd.LoadTest.Workloads.V3.Scale;

/// <summary>Measures what clients notice of a scrub: their p99 during a whole pass, and for as long without one, half before it.</summary>
internal sealed class ScrubStep(LargeStore store)
{
    private const string Route = "/config/local/scrub";
    private const int Clients = 4;
    private const double ScrubBytesPerSecond = 10 << 20;

    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(1);

    public void Run()
    {
        if (!Status().Contains("\"running\"", StringComparison.Ordinal))
        {
            return; // An etcd has no scrub.
        }

        var half = TimeSpan.FromSeconds(store.FileBytes / ScrubBytesPerSecond / 2);
        var (idle, scrubbing) = (new Sample(), new Sample());
        PageCache.Fill(store.Server);
        SendWhile(new Sample(), elapsed => elapsed < 3 * Slice); // The load's last commits and collections.
        SendWhile(idle, elapsed => elapsed < half);
        using (var client = new BlockingHttpClient(store.Server.Endpoint))
        {
            client.Send(V2RequestTemplate.PutJson(Route, json: ""));
        }

        store.Add("scrub, s", LargeStore.Seconds(
            () => SendWhile(scrubbing, _ => Status().Contains("\"running\":true", StringComparison.Ordinal))));
        SendWhile(idle, elapsed => elapsed < half);
        var end = Status();
        if (!end.Contains("lastEnd", StringComparison.Ordinal) || !end.Contains("\"damage\":[]", StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"The scrub has failed: {end}");
        }

        Compare("gets", idle.Gets, scrubbing.Gets);
        Compare("puts", idle.Puts, scrubbing.Puts);
    }

    private string Status() => store.Server.GetText(Route);

    /// <summary>Gets random keys as fast as a few clients can, beside paced puts.</summary>
    private void SendWhile(Sample sample, Func<TimeSpan, bool> goesOn)
    {
        using var puts = FixedRateWriter.ForV3(store.Server.Endpoint);
        var clock = Stopwatch.StartNew();
        do
        {
            var gets = ClosedLoop.RunGrpc(
                store.Server.Endpoint, Clients, concurrency: 1, static () => V3CallTemplates.Get(LargeStore.Prefix, isSerializable: false),
                KeySource.Random(store.KeyCount), Slice);
            sample.Gets.Add(gets.Latencies);
            store.ErrorCount += gets.ErrorCount;
        }
        while (goesOn(clock.Elapsed));

        puts.Stop();
        sample.Puts.Add(puts.Latencies);
        store.ErrorCount += puts.ErrorCount;
    }

    private void Compare(string name, Latencies idle, Latencies scrubbing)
    {
        store.Add($"no scrub, p99 of {name} ms", idle.PercentileMs(percent: 99));
        store.Add($"scrub, p99 of {name} ms", scrubbing.PercentileMs(percent: 99));
        store.Add($"scrub, p99 of {name} over that without", scrubbing.PercentileMs(percent: 99) / idle.PercentileMs(percent: 99));
    }

    private sealed class Sample
    {
        public Latencies Gets { get; } = new();

        public Latencies Puts { get; } = new();
    }
}
