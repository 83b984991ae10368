using System.Diagnostics;
using System.Net;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;

namespace Netcd.LoadTest.Clients;

/// <summary>A closed-loop load generator: each client sends its next request when the previous response arrives.</summary>
internal sealed class ClosedLoop : IDisposable
{
    private readonly KeySource _keys;
    private readonly CountdownEvent _running;
    private long _endTicks;

    private ClosedLoop(int clientCount, KeySource keys) => (_keys, _running) = (keys, new CountdownEvent(clientCount));

    /// <summary>Runs v2 requests until the duration has elapsed or the keys run out.</summary>
    public static ClosedLoopResult Run(
        IPEndPoint server, int clientCount, Func<V2RequestTemplate> template, KeySource keys, TimeSpan duration,
        Func<int, IPAddress>? localAddress = null) =>
        Run(server, clientCount, template, static (template, key) => template.For(key), keys, duration, localAddress);

    /// <inheritdoc cref="Run(IPEndPoint, int, Func{V2RequestTemplate}, KeySource, TimeSpan, Func{int, IPAddress})"/>
    public static ClosedLoopResult Run(
        IPEndPoint server, int clientCount, Func<V2RequestTemplate> template, V2LoopClient.RequestBuilder buildRequest, KeySource keys,
        TimeSpan duration, Func<int, IPAddress>? localAddress = null) => Run(
            clientCount, (loop, i) => new V2LoopClient(loop, server, localAddress?.Invoke(i), template(), buildRequest), keys, duration);

    /// <summary>Runs a closed loop of v3 gRPC calls.</summary>
    /// <param name="server">The server's address.</param>
    /// <param name="connectionCount">The number of connections.</param>
    /// <param name="concurrency">The number of concurrent calls on each connection.</param>
    /// <param name="template">Creates the call template of a connection.</param>
    /// <param name="keys">The source of keys.</param>
    /// <param name="duration">How long to run.</param>
    public static ClosedLoopResult RunGrpc(
        IPEndPoint server, int connectionCount, int concurrency, Func<GrpcCallTemplate> template, KeySource keys, TimeSpan duration) => Run(
            connectionCount, (loop, _) => new GrpcLoopClient(loop, server, template(), concurrency), keys, duration);

    /// <summary>Runs a closed loop with clients of any kind.</summary>
    public static ClosedLoopResult Run(int clientCount, Func<ClosedLoop, int, ILoopClient> createClient, KeySource keys, TimeSpan duration)
    {
        using var loop = new ClosedLoop(clientCount, keys);
        var clients = Enumerable.Range(start: 0, clientCount).Select(i => createClient(loop, i)).ToArray();
        var start = Stopwatch.GetTimestamp(); // After the handshakes.
        loop._endTicks = duration == TimeSpan.MaxValue ? long.MaxValue : start + (long)(duration.TotalSeconds * Stopwatch.Frequency);
        foreach (var one in clients)
        {
            one.Start();
        }

        loop._running.Wait();
        var elapsed = Stopwatch.GetElapsedTime(start);
        var latencies = Latencies.Of([.. clients.Select(static one => one.Latencies)]);
        Array.ForEach(clients, static one => one.Dispose());
        return new ClosedLoopResult(
            elapsed, latencies, clients.Sum(static one => one.ErrorCount), clients.Sum(static one => one.BodyBytes));
    }

    /// <summary>Gets a client's next key. Returns false if the client should stop.</summary>
    public bool TryNext(long nowTicks, out int key)
    {
        key = 0;
        return nowTicks < _endTicks && _keys.TryNext(out key);
    }

    /// <summary>Signals that a client has finished. Each client calls this once.</summary>
    public void SignalFinished() => _running.Signal();

    public void Dispose() => _running.Dispose();
}

/// <summary>The results of a closed-loop run.</summary>
internal sealed record ClosedLoopResult(TimeSpan Elapsed, Latencies Latencies, long ErrorCount, long BodyBytes)
{
    public double RequestsPerSecond => Latencies.Count / Elapsed.TotalSeconds;
}
