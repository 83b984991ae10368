using System.Diagnostics;
using System.Net;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Sockets;

namespace Netcd.LoadTest.Clients;

/// <summary>A closed-loop client that renews one lease after another on a v3 keep-alive stream.</summary>
internal sealed class LeaseKeepAliveClient : ReceivingSocket, ILoopClient, IGrpcStreamHandler
{
    private readonly ClosedLoop _loop;
    private readonly GrpcSession _session;
    private readonly GrpcCallTemplate _template = V3CallTemplates.KeepAlive();
    private readonly MessageCounter _messages = new();
    private long _sentTicks;
    private bool _isFinished;

    public LeaseKeepAliveClient(ClosedLoop loop, IPEndPoint server)
        : base(BenchEndPoint.ForGrpc(server), bufferBytes: 1024)
    {
        _loop = loop;
        _session = new GrpcSession(this);
    }

    public Latencies Latencies { get; } = new();

    public long ErrorCount { get; private set; }

    public long BodyBytes { get; private set; }

    public void Start()
    {
        _sentTicks = Stopwatch.GetTimestamp();
        if (!_loop.TryNext(_sentTicks, out var key))
        {
            _loop.SignalFinished();
            return;
        }

        _session.Begin(_template, key);
        var first = _session.Output.ToArray(); // Copy: a response may be handled while this is still being sent.
        _session.ClearOutput();
        Open(first);
    }

    void IGrpcStreamHandler.OnData(int stream, ReadOnlySpan<byte> chunk)
    {
        BodyBytes += chunk.Length;
        if (_messages.Feed(chunk) == 0)
        {
            return;
        }

        var now = Stopwatch.GetTimestamp();
        Latencies.Add(now - _sentTicks);
        if (_loop.TryNext(now, out var key))
        {
            _sentTicks = now;
            _session.Write(stream, V3CallTemplates.RenewLease(key));
        }
        else
        {
            Finish();
        }
    }

    void IGrpcStreamHandler.OnEnd(int stream, bool isReset) => Fail();

    protected override void OnReceived(ReadOnlySpan<byte> bytes)
    {
        _session.Feed(bytes);
        if (!_session.Output.IsEmpty)
        {
            Send(_session.Output);
            _session.ClearOutput();
        }
    }

    protected override void OnClosed() => Fail();

    private void Fail()
    {
        if (!_isFinished)
        {
            ErrorCount++;
            Finish();
        }
    }

    private void Finish()
    {
        _isFinished = true;
        _loop.SignalFinished();
    }
}
