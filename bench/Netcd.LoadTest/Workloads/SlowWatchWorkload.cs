using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>
/// Slow consumers: stream watchers stop reading while 64 clients write. When they resume, each stream must have all events or have been
/// closed. Events missing from a stream that is still open count as silently lost.
/// </summary>
internal sealed class SlowWatchWorkload(TimeSpan duration) : BenchWorkload("slow")
{
    private const int StreamCount = 16;
    private const string Prefix = "slow";

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.StartPrepared();
        var streams = Enumerable.Range(start: 0, StreamCount)
            .Select(_ => new SlowStreamWatcher(server.Endpoint, Prefix))
            .ToArray();
        var writes = ClosedLoop.Run(
            server.Endpoint, clientCount: 64, () => V2RequestTemplate.Put(Prefix, BenchTarget.ValueBytes),
            KeySource.Random(BenchTarget.PreparedKeys), duration);

        var readers = streams.Select(stream => new Thread(stream.Drain)).ToArray();
        Array.ForEach(readers, reader => reader.Start());
        Array.ForEach(readers, reader => reader.Join());
        var lost = streams.Where(stream => !stream.WasClosed).Sum(stream => writes.Latencies.Count - stream.EventCount);
        var closed = streams.Count(stream => stream.WasClosed);
        Array.ForEach(streams, stream => stream.Dispose());
        return new Measurement(
            [
                new("events lost silently", lost, Better.Lower),
                new("streams ended", closed, Better.Lower),
                new("writes/s beside them", writes.RequestsPerSecond, Better.Higher),
            ],
            writes.ErrorCount);
    }
}
