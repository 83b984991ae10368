using BenchmarkDotNet.Attributes;
using Netcd.Server.Entries;

namespace Netcd.Benchmarks;

/// <summary>Measures encoding a v2 PUT as a log entry and decoding it.</summary>
[MemoryDiagnoser]
public class CommandCodecBenchmarks
{
    private readonly V2Command _command = Samples.Put(number: 500);
    private readonly byte[] _encoded = V2CommandCodec.Encode(Samples.Put(number: 500));

    [Benchmark]
    public byte[] Encode() => V2CommandCodec.Encode(_command);

    [Benchmark]
    public V2Command? Decode() => V2CommandCodec.Decode(_encoded);
}
