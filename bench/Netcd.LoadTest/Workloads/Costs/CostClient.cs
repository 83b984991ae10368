using System.Diagnostics;
using System.Net;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Workloads.Crowd;

namespace Netcd.LoadTest.Workloads.Costs;

/// <summary>Makes calls as etcd's Go client does. Use it within the loop.</summary>
internal sealed class CostClient(EventLoop loop, IReadOnlyList<IPEndPoint> members, nint context)
    : RetryingConnection(loop, members, context)
{
    public const string Renewal = "Lease/LeaseKeepAlive", Watch = "Watch/Watch";

    private readonly Queue<(string Method, byte[] Request)> _waiting = [];
    private readonly Dictionary<int, (string Method, long SentAt)> _calls = [];

    /// <summary>Whether each call has had a response.</summary>
    public bool IsIdle => _waiting.Count == 0 && _calls.Count == 0;

    public Latencies Renewals { get; } = new();

    protected override bool ProbesBandwidth => true;

    public void Call(string method, byte[] request)
    {
        _waiting.Enqueue((method, request));
        OnTick(now: 0);
        Flush();
    }

    public override void OnEnd(int stream, bool isReset)
    {
    }

    protected override void OnDisconnected()
    {
    }

    protected override void OnTick(double now)
    {
        while (IsConnected && _waiting.TryDequeue(out var call))
        {
            _calls[Begin(call.Method, call.Request, isStream: call.Method is Renewal or Watch)] = (call.Method, Stopwatch.GetTimestamp());
        }
    }

    protected override void OnMessage(int stream, ReadOnlySpan<byte> message)
    {
        if (_calls.Remove(stream, out var call) && call.Method == Renewal)
        {
            Renewals.Add(Stopwatch.GetTimestamp() - call.SentAt);
            Cancel(stream);
        }
    }
}
