namespace Netcd.Server.Counters;

/// <summary>Counts the calls of one gRPC method. Thread-safe.</summary>
public sealed class GrpcMethodCounters
{
    /// <summary>grpc-go's names of the status codes, indexed by code.</summary>
    private static readonly string[] Codes =
    [
        "OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded", "NotFound", "AlreadyExists", "PermissionDenied",
        "ResourceExhausted", "FailedPrecondition", "Aborted", "OutOfRange", "Unimplemented", "Internal", "Unavailable", "DataLoss",
        "Unauthenticated",
    ];

    /// <summary>OK, and the codes that etcd's alert rules and dashboard count as failures. A rate needs the 0 before the first.</summary>
    private static readonly string[] AlwaysReportedCodes =
        ["OK", "Unknown", "DeadlineExceeded", "ResourceExhausted", "FailedPrecondition", "Internal", "Unavailable", "DataLoss"];

    private readonly long[] _handled = new long[Codes.Length];
    private long _started;
    private long _received;
    private long _sent;

    private GrpcMethodCounters(string service, string method, string type) => (Service, Method, Type) = (service, method, type);

    /// <summary>For example <c>etcdserverpb.KV</c>.</summary>
    public string Service { get; }

    /// <summary>For example <c>Range</c>.</summary>
    public string Method { get; }

    /// <summary>The Prometheus label of the call type, for example <c>unary</c>.</summary>
    public string Type { get; }

    /// <summary>The number of calls started.</summary>
    public long Started => Volatile.Read(ref _started);

    /// <summary>The number of messages received from clients.</summary>
    public long Received => Volatile.Read(ref _received);

    /// <summary>The number of messages sent to clients.</summary>
    public long Sent => Volatile.Read(ref _sent);

    /// <summary>The number of completed calls by status name. Omits rare codes until they occur.</summary>
    public IEnumerable<(string Code, long Count)> Handled =>
        Codes.Select((name, code) => (Code: name, Count: Volatile.Read(ref _handled[code])))
            .Where(static entry => entry.Count > 0 || AlwaysReportedCodes.Contains(entry.Code));

    public static GrpcMethodCounters Create(string path, string type)
    {
        ArgumentNullException.ThrowIfNull(path);
        var end = path.LastIndexOf('/');
        return new GrpcMethodCounters(path[1..end], path[(end + 1)..], type);
    }

    public void CountStarted() => Interlocked.Increment(ref _started);

    public void CountReceived() => Interlocked.Increment(ref _received);

    public void CountSent() => Interlocked.Increment(ref _sent);

    /// <param name="code">The call's gRPC status code.</param>
    public void CountHandled(int code) => Interlocked.Increment(ref _handled[code]);
}
