using BenchmarkDotNet.Attributes;
using Netcd.Store.V2;

namespace Netcd.Benchmarks;

/// <summary>Measures single-key reads and writes in a v2 store of 100,000 keys.</summary>
[MemoryDiagnoser]
public class KeyStoreBenchmarks
{
    private const int KeyCount = 100_000;
    private const int Stride = 7919; // Prime, so that consecutive operations do not hit adjacent keys.

    private readonly KeyPath[] _keys = [.. Enumerable.Range(start: 0, KeyCount).Select(Samples.Key)];
    private readonly byte[] _otherValue = [.. Samples.Value.Reverse()];
    private V2Store _store = new();
    private int _next;

    [GlobalSetup]
    public void Fill() => _store = Samples.Store(KeyCount);

    [Benchmark]
    public V2WriteResult Set() =>
        _store.Set(NextKey(), directory: false, Samples.Value, Expiration.None, Samples.NowNs);

    [Benchmark]
    public V2GetResult Get() => _store.Get(NextKey());

    [Benchmark]
    public V2WriteResult CompareAndSwap() => _store.CompareAndSwap(
        NextKey(), Samples.Value, prevIndex: 0, Samples.Value, Expiration.None, Samples.NowNs);

    [Benchmark]
    public V2WriteResult CompareAndSwapRefused() => _store.CompareAndSwap(
        NextKey(), _otherValue, prevIndex: 0, Samples.Value, Expiration.None, Samples.NowNs);

    private KeyPath NextKey() => _keys[_next = (_next + Stride) % KeyCount];
}
