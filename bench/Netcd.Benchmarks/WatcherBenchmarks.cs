using BenchmarkDotNet.Attributes;
using Netcd.Store.V2;
using Netcd.Store.V2.Events;
using Netcd.Store.V2.Watching;

namespace Netcd.Benchmarks;

/// <summary>Measures one write that notifies 1,000 recursive stream watchers, including reading the event from each.</summary>
[MemoryDiagnoser]
public class WatcherBenchmarks
{
    private const int WatcherCount = 1000;

    private readonly KeyPath _key = Samples.Key(number: 0);
    private readonly V2Watcher[] _watchers = new V2Watcher[WatcherCount];
    private V2Store _store = new();

    [GlobalSetup]
    public void Watch()
    {
        _store = Samples.Store(keyCount: 1000);
        for (var i = 0; i < WatcherCount; i++)
        {
            var result = _store.Watch(_key.Parent, recursive: true, stream: true, sinceIndex: 0);
            _watchers[i] = ((V2WatchResult.Watching)result).Watcher;
        }
    }

    [Benchmark(OperationsPerInvoke = WatcherCount)]
    public int Notify1000()
    {
        _store.Set(_key, directory: false, Samples.Value, Expiration.None, Samples.NowNs);
        var bytes = 0;
        foreach (var watcher in _watchers)
        {
            var next = watcher.NextAsync(CancellationToken.None);
            bytes += GetQueuedEvent(next).ShareClientJson(offsetNs: 0).Length;
        }

        return bytes;
    }

    [GlobalCleanup]
    public void EndWatches()
    {
        foreach (var watcher in _watchers)
        {
            watcher.Dispose();
        }
    }

    /// <summary>Returns the event, which must already be queued. Otherwise the benchmark would measure the wait.</summary>
    private static StoreEvent GetQueuedEvent(ValueTask<StoreEvent?> next) =>
        next is { IsCompletedSuccessfully: true, Result: { } taken }
            ? taken
            : throw new InvalidOperationException("The watcher was not notified.");
}
