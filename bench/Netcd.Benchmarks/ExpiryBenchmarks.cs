using BenchmarkDotNet.Attributes;
using Netcd.Store.V2;

namespace Netcd.Benchmarks;

/// <summary>Measures setting 1,000 keys with different expiration times and expiring them in one call.</summary>
[MemoryDiagnoser]
public class ExpiryBenchmarks
{
    private const int KeyCount = 1000;

    private readonly KeyPath[] _keys = [.. Enumerable.Range(start: 0, KeyCount).Select(Samples.Key)];
    private V2Store _store = new();

    [GlobalSetup]
    public void Fill() => _store = Samples.Store(keyCount: 100_000);

    [Benchmark(OperationsPerInvoke = KeyCount)]
    public int SetAndExpire1000()
    {
        for (var i = 0; i < KeyCount; i++)
        {
            var expiration = Expiration.At(Samples.NowNs + i);
            _store.Set(_keys[i], directory: false, Samples.Value, expiration, Samples.NowNs);
        }

        var count = _store.DeleteExpired(untilNs: Samples.NowNs + KeyCount, Samples.NowNs);
        return count == KeyCount ? count : throw new InvalidOperationException($"{count} keys expired.");
    }
}
