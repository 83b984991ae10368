using System.Net;
using Netcd.LoadTest.Grpc;

namespace Netcd.LoadTest.Workloads.Crowd;

/// <summary>Makes single calls, and repeats each until it succeeds. It can also start a call with each tick.</summary>
internal sealed class QuietClient(EventLoop loop, IReadOnlyList<IPEndPoint> members, nint context)
    : RetryingConnection(loop, members, context)
{
    private readonly Queue<Call> _waiting = [];
    private readonly Dictionary<int, Call> _running = [];

    /// <summary>Starts the call of each tick.</summary>
    public Action<QuietClient>? Pace { get; set; }

    /// <summary>The highest term in a response.</summary>
    public long Term { get; private set; }

    public void Start(string method, byte[] request, Action<byte[]> onResponse)
    {
        _waiting.Enqueue(new Call(method, request, onResponse));
        BeginWaiting();
        Flush();
    }

    public override void OnEnd(int stream, bool isReset)
    {
        if (_running.Remove(stream, out var failed))
        {
            _waiting.Enqueue(failed);
        }
    }

    protected override void OnDisconnected() => Array.ForEach([.. _running.Keys], stream => OnEnd(stream, isReset: true));

    protected override void OnTick(double now)
    {
        BeginWaiting();
        Pace?.Invoke(this);
    }

    protected override void OnMessage(int stream, ReadOnlySpan<byte> message)
    {
        Term = Math.Max(Term, ProtoFields.Find(ProtoFields.Find(message, field: 1).Bytes, field: 4).Number);
        if (_running.Remove(stream, out var call))
        {
            call.OnResponse(message.ToArray());
        }
    }

    private void BeginWaiting()
    {
        while (IsConnected && _waiting.TryDequeue(out var call))
        {
            _running[Begin(call.Method, call.Request)] = call;
        }
    }

    private sealed record Call(string Method, byte[] Request, Action<byte[]> OnResponse);
}
