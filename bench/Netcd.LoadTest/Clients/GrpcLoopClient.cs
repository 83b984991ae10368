using System.Diagnostics;
using System.Net;
using System.Runtime.InteropServices;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Sockets;

namespace Netcd.LoadTest.Clients;

/// <summary>A closed-loop v3 gRPC client: one connection with one or more concurrent calls.</summary>
internal sealed class GrpcLoopClient : ReceivingSocket, ILoopClient, IGrpcStreamHandler
{
    private readonly ClosedLoop _loop;
    private readonly GrpcSession _session;
    private readonly GrpcCallTemplate _template;
    private readonly int _concurrency;
    private readonly Dictionary<int, Call> _calls = [];
    private bool _isFinished;

    public GrpcLoopClient(ClosedLoop loop, IPEndPoint server, GrpcCallTemplate template, int concurrency)
        : base(BenchEndPoint.ForGrpc(server), bufferBytes: 64 * 1024)
    {
        (_loop, _concurrency) = (loop, concurrency);
        (_session, _template) = (new GrpcSession(this), template);
    }

    public Latencies Latencies { get; } = new();

    public long ErrorCount { get; private set; }

    public long BodyBytes { get; private set; }

    public void Start()
    {
        while (_calls.Count < _concurrency && TryBegin(Stopwatch.GetTimestamp()))
        {
        }

        if (_calls.Count == 0)
        {
            _loop.SignalFinished();
            return;
        }

        var first = _session.Output.ToArray(); // Copy: a response may be handled while this is still being sent.
        _session.ClearOutput();
        Open(first);
    }

    void IGrpcStreamHandler.OnData(int stream, ReadOnlySpan<byte> chunk)
    {
        CollectionsMarshal.GetValueRefOrNullRef(_calls, stream).HasMessage = true;
        BodyBytes += chunk.Length;
    }

    void IGrpcStreamHandler.OnEnd(int stream, bool isReset)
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
        _session.Feed(bytes);
        if (!_session.Output.IsEmpty)
        {
            Send(_session.Output);
            _session.ClearOutput();
        }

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
        var hasNext = _loop.TryNext(nowTicks, out var key);
        if (hasNext)
        {
            _calls.Add(_session.Begin(_template, key), new Call { SentTicks = nowTicks });
        }

        return hasNext;
    }

    private void Finish()
    {
        if (!_isFinished)
        {
            _isFinished = true;
            _loop.SignalFinished();
        }
    }

    private struct Call
    {
        public long SentTicks;
        public bool HasMessage;
    }
}
