using System.Collections.Concurrent;

namespace Netcd.Server.Counters;

/// <summary>Counts v3 API calls, both gRPC and JSON. Thread-safe.</summary>
public sealed class V3CallCounters
{
    private readonly ConcurrentDictionary<string, GrpcMethodCounters> _methods = new();
    private long _receivedBytes;
    private long _sentBytes;

    /// <summary>The counters of every registered method.</summary>
    public IEnumerable<GrpcMethodCounters> Methods => _methods.Values;

    /// <summary>Bytes received on gRPC connections.</summary>
    public long ReceivedBytes => Volatile.Read(ref _receivedBytes);

    /// <summary>Bytes sent on gRPC connections.</summary>
    public long SentBytes => Volatile.Read(ref _sentBytes);

    /// <summary>Gets or creates the counters of a method.</summary>
    /// <param name="path">For example <c>/etcdserverpb.KV/Range</c>.</param>
    /// <param name="type">The Prometheus label of the call type, for example <c>unary</c>.</param>
    public GrpcMethodCounters ForMethod(string path, string type) =>
        _methods.TryGetValue(path, out var known) ? known : _methods.GetOrAdd(path, GrpcMethodCounters.Create(path, type));

    /// <summary>Gets the duration of each call, for a histogram.</summary>
    public Action<GrpcMethodCounters, TimeSpan>? ObserveDuration { get; set; }

    /// <summary>Counts a call that ended with the gRPC status <paramref name="code"/>.</summary>
    public void End(GrpcMethodCounters method, int code, TimeSpan duration)
    {
        ArgumentNullException.ThrowIfNull(method);
        method.CountHandled(code);
        ObserveDuration?.Invoke(method, duration);
    }

    public void AddReceivedBytes(long bytes) => Interlocked.Add(ref _receivedBytes, bytes);

    public void AddSentBytes(long bytes) => Interlocked.Add(ref _sentBytes, bytes);
}
