using System.Diagnostics;
using System.Net;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Sockets;

namespace Netcd.LoadTest.Clients;

/// <summary>A closed-loop client that renews one lease after another on a v3 keep-alive stream.</summary>
internal sealed class LeaseKeepAliveClient(ClosedLoop loop, IPEndPoint server)
    : GrpcConnection(server, bufferBytes: 1024), ILoopClient
{
    private readonly GrpcCallTemplate _template = V3CallTemplates.KeepAlive();
    private readonly MessageCounter _messages = new();
    private long _sentTicks;
    private bool _isFinished;

    public Latencies Latencies { get; } = new();

    public long ErrorCount { get; private set; }

    public long BodyBytes { get; private set; }

    public void Start()
    {
        _sentTicks = Stopwatch.GetTimestamp();
        if (!loop.TryNext(_sentTicks, out var key))
        {
            loop.SignalFinished();
            return;
        }

        Session.Begin(_template, key);
        Open();
    }

    public override void OnData(int stream, ReadOnlySpan<byte> chunk)
    {
        BodyBytes += chunk.Length;
        if (_messages.Feed(chunk) == 0)
        {
            return;
        }

        var now = Stopwatch.GetTimestamp();
        Latencies.Add(now - _sentTicks);
        if (loop.TryNext(now, out var key))
        {
            _sentTicks = now;
            Session.Write(stream, V3CallTemplates.RenewLease(key));
        }
        else
        {
            Finish();
        }
    }

    public override void OnEnd(int stream, bool isReset) => Fail();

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
        loop.SignalFinished();
    }
}
