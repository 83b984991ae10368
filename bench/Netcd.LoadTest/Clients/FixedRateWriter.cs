using System.Diagnostics;
using System.Net;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;

namespace Netcd.LoadTest.Clients;

/// <summary>
/// Sends 100 PUTs per second alongside another workload. Each is timed from its scheduled start, which avoids coordinated omission: a
/// one-second stall delays 100 PUTs, and each delay counts in full.
/// </summary>
internal sealed class FixedRateWriter : IDisposable
{
    private const int PutsPerSecond = 100;
    private const int KeyCount = 100;

    private const string Prefix = "paced";
    private const int ValueBytes = 64;

    private readonly IPutClient _client;
    private readonly Thread _thread;
    private volatile bool _stopped;

    /// <summary>Starts writing v2 keys.</summary>
    public FixedRateWriter(IPEndPoint server)
        : this(new V2PutClient(server, V2RequestTemplate.Put(Prefix, ValueBytes)))
    {
    }

    private FixedRateWriter(IPutClient client)
    {
        _client = client;
        _thread = new Thread(Run) { IsBackground = true };
        _thread.Start();
    }

    /// <summary>Starts writing v3 keys.</summary>
    public static FixedRateWriter ForV3(IPEndPoint server) => new(new BlockingGrpcClient(server, V3CallTemplates.Put(Prefix, ValueBytes)));

    /// <summary>Starts reading, at the same rate, the keys that <see cref="ForV3"/> writes.</summary>
    public static FixedRateWriter ForV3Reads(IPEndPoint server) =>
        new(new BlockingGrpcClient(server, V3CallTemplates.Get(Prefix, isSerializable: false)));

    /// <summary>Valid after <see cref="Stop"/>.</summary>
    public Latencies Latencies { get; } = new();

    /// <summary>Valid after <see cref="Stop"/>.</summary>
    public long ErrorCount { get; private set; }

    public void Stop()
    {
        _stopped = true;
        _thread.Join();
    }

    public void Dispose()
    {
        Stop();
        _client.Dispose();
    }

    private void Run()
    {
        var start = Stopwatch.GetTimestamp();
        for (var i = 0; !_stopped; i++)
        {
            var due = start + (i * Stopwatch.Frequency / PutsPerSecond);
            var wait = Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), due);
            if (wait > TimeSpan.Zero)
            {
                Thread.Sleep((int)Math.Ceiling(wait.TotalMilliseconds)); // Rounding up adds at most 1 ms to the latency.
            }

            if (!_client.TryPut(i % KeyCount))
            {
                ErrorCount++;
                return;
            }

            Latencies.Add(Stopwatch.GetTimestamp() - due);
        }
    }
}
