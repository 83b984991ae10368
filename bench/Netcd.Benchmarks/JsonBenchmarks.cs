using BenchmarkDotNet.Attributes;
using Netcd.Store.V2;
using Netcd.Store.V2.Events;
using Netcd.Store.V2.Json;
using Netcd.Store.V2.Tree;

namespace Netcd.Benchmarks;

/// <summary>Measures writing the JSON of v2 responses: one node, one event, and a listing of 1,000 keys.</summary>
[MemoryDiagnoser]
public class JsonBenchmarks
{
    private readonly DiscardingBufferWriter _output = new();
    private StoreNode _node;
    private StoreNode _directory;
    private StoreEvent? _event;

    [GlobalSetup]
    public void Fill()
    {
        var store = Samples.Store(keyCount: 1000);
        var key = Samples.Key(number: 500);
        _event = ((V2WriteResult.Done)store.Set(key, directory: false, Samples.Value, Expiration.None, Samples.NowNs)).Event;
        _node = ((V2GetResult.Found)store.Get(key)).Node;
        _directory = ((V2GetResult.Found)store.Get(key.Parent)).Node;
    }

    [Benchmark]
    public void Node() => V2ResponseJson.WriteGet(_output, _node, recursive: false, Samples.NowNs, offsetNs: 0);

    [Benchmark]
    public void Event() => V2ResponseJson.WriteEvent(_output, _event!, offsetNs: 0); // Set by Fill, before anything is measured.

    [Benchmark]
    public void Listing1000() => V2ResponseJson.WriteGet(_output, _directory, recursive: true, Samples.NowNs, offsetNs: 0);
}
