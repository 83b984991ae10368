using System.Diagnostics;
using System.Net;
using System.Runtime.InteropServices;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Sockets;

namespace Netcd.LoadTest.Clients;

/// <summary>A closed-loop v3 gRPC client: one connection with one or more concurrent calls.</summary>
internal sealed class GrpcLoopClient(ClosedLoop loop, IPEndPoint server, GrpcCallTemplate template, int concurrency)
    : GrpcConnection(server, bufferBytes: 64 * 1024), ILoopClient
{
    private readonly Dictionary<int, Call> _calls = [];
    private bool _isFinished;

    public Latencies Latencies { get; } = new();

    public long ErrorCount { get; private set; }

    public long BodyBytes { get; private set; }

    public void Start()
    {
        while (_calls.Count < concurrency && TryBegin(Stopwatch.GetTimestamp()))
        {
        }

        if (_calls.Count == 0)
        {
            loop.SignalFinished();
            return;
        }

        Open();
    }

    public override void OnData(int stream, ReadOnlySpan<byte> chunk)
    {
        CollectionsMarshal.GetValueRefOrNullRef(_calls, stream).HasMessage = true;
        BodyBytes += chunk.Length;
    }

    public override void OnEnd(int stream, bool isReset)
    {
        if (_calls.Remove(stream, out var call))
        {
            var now = Stopwatch.GetTimestamp();
            Latencies.Add(now - call.SentTicks);
            ErrorCount += call.HasMessage && !isReset ? 0 : 1;
            TryBegin(now);
        }
    }

    protected override void OnReceived(ReadOnlySpan<byte> bytes)
    {
        base.OnReceived(bytes);
        if (_calls.Count == 0)
        {
            Finish();
        }
    }

    protected override void OnClosed()
    {
        ErrorCount += Math.Max(_calls.Count, 1);
        Finish();
    }

    private bool TryBegin(long nowTicks)
    {
        var hasNext = loop.TryNext(nowTicks, out var key);
        if (hasNext)
        {
            _calls.Add(Session.Begin(template, key), new Call { SentTicks = nowTicks });
        }

        return hasNext;
    }

    private void Finish()
    {
        if (!_isFinished)
        {
            _isFinished = true;
            loop.SignalFinished();
        }
    }

    private struct Call
    {
        public long SentTicks;
        public bool HasMessage;
    }
}
