using System.Buffers;
using BenchmarkDotNet.Attributes;
using Netcd.Store.V2;

namespace Netcd.Benchmarks;

/// <summary>Measures writing a store of 100,000 keys as snapshot JSON and loading it again.</summary>
[MemoryDiagnoser]
public class SnapshotBenchmarks
{
    private const int KeyCount = 100_000;

    private readonly ArrayBufferWriter<byte> _text = new();
    private V2Store _store = new();

    [GlobalSetup]
    public void Fill()
    {
        _store = Samples.Store(KeyCount);
        _store.Freeze().WriteTo(_text);
    }

    [Benchmark]
    public ulong Freeze() => _store.Freeze().Index;

    [Benchmark]
    public long Write100000()
    {
        var output = new DiscardingBufferWriter();
        _store.Freeze().WriteTo(output);
        return output.BytesWritten;
    }

    [Benchmark]
    public V2Store Load100000() => V2Store.Load([_text.WrittenMemory]);
}
