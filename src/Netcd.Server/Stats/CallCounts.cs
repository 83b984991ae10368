using System.Collections.Concurrent;

namespace Netcd.Server.Stats;

/// <summary>Counts the calls of the v3 API, whether they come over gRPC or as JSON. Thread-safe.</summary>
public sealed class CallCounts
{
    private readonly ConcurrentDictionary<string, MethodCounts> _methods = new();
    private long _receivedBytes;
    private long _sentBytes;

    /// <summary>All methods that were called.</summary>
    public IEnumerable<MethodCounts> Methods => _methods.Values;

    /// <summary>What came over connections of gRPC.</summary>
    public long ReceivedBytes => Volatile.Read(ref _receivedBytes);

    /// <summary>What went over them.</summary>
    public long SentBytes => Volatile.Read(ref _sentBytes);

    /// <summary>What is counted of one method.</summary>
    /// <param name="path">Such as <c>/etcdserverpb.KV/Range</c>.</param>
    /// <param name="type">Such as <c>unary</c>, as Prometheus has it.</param>
    public MethodCounts Of(string path, string type) =>
        _methods.TryGetValue(path, out var known) ? known : _methods.GetOrAdd(path, MethodCounts.Of(path, type));

    /// <summary>Gets the duration of each call, for a histogram.</summary>
    public Action<MethodCounts, TimeSpan>? ObserveDuration { get; set; }

    /// <summary>Counts a call that ended with the gRPC status <paramref name="code"/>.</summary>
    public void End(MethodCounts method, int code, TimeSpan duration)
    {
        ArgumentNullException.ThrowIfNull(method);
        method.End(code);
        ObserveDuration?.Invoke(method, duration);
    }

    public void Receive(long bytes) => Interlocked.Add(ref _receivedBytes, bytes);

    public void Send(long bytes) => Interlocked.Add(ref _sentBytes, bytes);
}
