namespace Netcd.Api.V3;

/// <summary>What the host decides about the v3 API: its limits, and how clients are identified. Immutable.</summary>
public sealed record V3Options
{
    private const int KiB = 1024;

    /// <summary>How long the entry of a request in the log may be. Default 1.5 MiB, as etcd (<c>--max-request-bytes</c>).</summary>
    public int RequestBytesMax { get; init; } = 1536 * KiB;

    /// <summary>How many requests each list of a transaction may have. Default 128, as etcd (<c>--max-txn-ops</c>).</summary>
    public int TxnRequestsMax { get; init; } = 128;

    /// <summary>How many calls a connection of gRPC may have at once. Default: as many as there are numbers (<c>--max-concurrent-streams</c>).</summary>
    public int StreamsPerConnectionMax { get; init; } = int.MaxValue;

    /// <summary>
    /// How long a client of gRPC must wait before it asks again whether the server is still there; else its connection ends. Default
    /// 5 s, as etcd (<c>--grpc-keepalive-min-time</c>).
    /// </summary>
    public TimeSpan ClientPingIntervalMin { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>After which silence a client of gRPC is asked the same, at least 1 s. Default 2 h, as etcd (<c>--grpc-keepalive-interval</c>).</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromHours(2);

    /// <summary>How long it may take to answer that, at least 1 s. Default 20 s, as etcd (<c>--grpc-keepalive-timeout</c>).</summary>
    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// How often watches that want it hear that nothing happened, at least 100 ms. Default 10 min, as etcd
    /// (<c>--experimental-watch-progress-notify-interval</c>).
    /// </summary>
    public TimeSpan ProgressInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Whether the common name of a verified client certificate names the user of a call without credentials (<c>--client-cert-auth</c>).
    /// </summary>
    public bool CertificatesName { get; init; }

    /// <summary>How long a token from <c>Authenticate</c> is valid (<c>--auth-token-ttl</c>). Default 1 h.</summary>
    public TimeSpan TokenTtl { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How many revisions of history a watch reads at a time, and so how many an answer has at most. Default as etcd.</summary>
    internal int WatchRevisionsAtOnceMax { get; init; } = 1000;

    /// <summary>How many watches of a stream read history before its live ones and its requests have their turn again.</summary>
    internal int WatchesCaughtUpAtOnceMax { get; init; } = 32;

    /// <summary>How many bytes of changes wait for a slow stream; its watches read further ones in the history.</summary>
    internal long WatchQueueBytesMax { get; init; } = 32 * KiB * KiB;

    /// <summary>How many watches a stream may have; further ones are refused.</summary>
    internal int WatchesPerStreamMax { get; init; } = 100_000;

    /// <summary>How long a message may be that a client sends: etcd's addition is for what does not get into the log.</summary>
    internal int MessageBytesMax => RequestBytesMax + (512 * KiB);
}
