using System.Diagnostics;
using System.Net;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;

namespace Netcd.LoadTest.Clients;

/// <summary>A closed-loop v2 client.</summary>
internal sealed class V2LoopClient(
    ClosedLoop loop, IPEndPoint server, IPAddress? localAddress, V2RequestTemplate template, V2LoopClient.RequestBuilder buildRequest)
    : KeepAliveConnection(server, bufferBytes: 64 * 1024, localAddress), ILoopClient
{
    private long _sentTicks;

    /// <summary>Builds the request bytes from a client's template and a key.</summary>
    public delegate ReadOnlySpan<byte> RequestBuilder(V2RequestTemplate template, int key);

    public Latencies Latencies { get; } = new();

    public long ErrorCount { get; private set; }

    public long BodyBytes { get; private set; }

    public void Start()
    {
        _sentTicks = Stopwatch.GetTimestamp();
        if (loop.TryNext(_sentTicks, out var key))
        {
            Open(buildRequest(template, key));
        }
        else
        {
            loop.SignalFinished();
        }
    }

    protected override void OnBody(ReadOnlySpan<byte> chunk) => BodyBytes += chunk.Length;

    protected override void OnResponse(int status)
    {
        var now = Stopwatch.GetTimestamp();
        Latencies.Add(now - _sentTicks);
        ErrorCount += status / 100 == 2 ? 0 : 1;
        if (loop.TryNext(now, out var key))
        {
            _sentTicks = now;
            Send(buildRequest(template, key));
        }
        else
        {
            loop.SignalFinished();
        }
    }

    protected override void OnClosed()
    {
        ErrorCount++;
        loop.SignalFinished();
    }
}
