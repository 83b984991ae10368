using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Netcd.Http.Http2;

/// <summary>The limits and counters of an <see cref="Http2Server"/>. The defaults are etcd's. Immutable.</summary>
public sealed record Http2Options
{
    private const long WindowBytesMin = 1 << 20;

    /// <summary>As far as grpc-go lets a window grow.</summary>
    private const long WindowBytesMax = 16 << 20;

    /// <summary>The maximum number of concurrent streams on one connection.</summary>
    public int MaxStreams { get; init; } = int.MaxValue;

    /// <summary>
    /// What a client may send on one connection ahead of the handlers, from 1 to 16 MiB. Half of it is certain to fit into a round trip.
    /// </summary>
    public long WindowBytes
    {
        get;
        init => field = Math.Clamp(value, WindowBytesMin, WindowBytesMax);
    } = WindowBytesMax;

    /// <summary>The minimum interval between client pings. As in etcd, it applies only to connections without TLS.</summary>
    public TimeSpan MinClientPingInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The idle time after which the server pings a client; at least 1 s.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromHours(2);

    /// <summary>How long the server waits for the ack of its ping; at least 1 s.</summary>
    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Reports that calls fall back to the thread pool.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>The release of .NET, which decides whether <see cref="InlineKestrel"/> may use Kestrel's internals.</summary>
    internal Version Runtime { get; init; } = Environment.Version;

    /// <summary>Counts received bytes.</summary>
    public Action<long> BytesReceived { get; init; } = static _ => { };

    /// <summary>Counts sent bytes.</summary>
    public Action<long> BytesSent { get; init; } = static _ => { };
}
