using System.Collections.Immutable;
using Netcd.Api.V3.Auth;
using Netcd.Server.Admission;

namespace Netcd.Api.V3;

/// <summary>Options of the v3 API: its limits and how clients are authenticated. Immutable.</summary>
public sealed record V3Options
{
    /// <summary>The name of the scrub in <see cref="CallRoles"/>. It is an HTTP route, and no v3 call.</summary>
    public const string ScrubCall = "Scrub";

    private const int KiB = 1024;

    /// <summary>The maximum size of a request's Raft log entry. Default 1.5 MiB, as in etcd (<c>--max-request-bytes</c>).</summary>
    public int RequestBytesMax { get; init; } = 1536 * KiB;

    /// <summary>
    /// The maximum number of compares, and of operations per branch, in a transaction. Default 128, as in etcd (<c>--max-txn-ops</c>).
    /// </summary>
    public int TxnOpsMax { get; init; } = 128;

    /// <summary>
    /// The maximum number of concurrent calls on a gRPC connection. Unlimited by default (<c>--max-concurrent-streams</c>).
    /// </summary>
    public int StreamsPerConnectionMax { get; init; } = int.MaxValue;

    /// <summary>
    /// The minimum interval between keep-alive pings from a gRPC client. A client that pings more often is disconnected. Default 5 s,
    /// as in etcd (<c>--grpc-keepalive-min-time</c>).
    /// </summary>
    public TimeSpan ClientPingIntervalMin { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The idle time after which the server pings a gRPC client, at least 1 s. Default 2 h, as in etcd
    /// (<c>--grpc-keepalive-interval</c>).
    /// </summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromHours(2);

    /// <summary>
    /// How long the server waits for the response to a ping, at least 1 s. Default 20 s, as in etcd (<c>--grpc-keepalive-timeout</c>).
    /// </summary>
    public TimeSpan PingTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The interval of progress notifications for watches that request them, at least 100 ms. Default 10 min, as in etcd
    /// (<c>--experimental-watch-progress-notify-interval</c>).
    /// </summary>
    public TimeSpan ProgressInterval { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Whether the common name of a verified client certificate identifies the user of a call without credentials
    /// (<c>--client-cert-auth</c>).
    /// </summary>
    public bool ClientCertAuth { get; init; }

    /// <summary>The calls that <see cref="OpenCalls"/> may name. Older releases of etcd serve them to anybody.</summary>
    public static ImmutableArray<string> OpenableCalls { get; } =
        ["MemberList", "Status", "LeaseKeepAlive", "LeaseGrant", "LeaseTimeToLive", "LeaseLeases", "Alarm", "Compact", "MoveLeader"];

    /// <summary>The calls that ignore credentials while authentication is on. Default none (<c>--auth-open-calls</c>).</summary>
    public ImmutableArray<string> OpenCalls { get; init; } = [];

    /// <summary>The calls that <see cref="CallRoles"/> may name. No member checks their caller when it applies an entry.</summary>
    public static ImmutableArray<string> GrantableCalls { get; } = ["Snapshot", "Compact", "Defragment", ScrubCall];

    /// <summary>The roles besides root that may make a call. Default none (<c>--auth-call-roles</c>).</summary>
    public ImmutableArray<(string Call, string Role)> CallRoles { get; init; } = [];

    /// <summary>How long a simple token stays valid without use. Default 5 min, as in etcd (<c>--auth-token-ttl</c>).</summary>
    public TimeSpan TokenTtl { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The key of the JWTs that v3 users get at login; null, the default, for simple tokens (<c>--auth-token</c>).</summary>
    public JwtKey? JwtKey { get; init; }

    /// <summary>How long a JWT is valid after the login. Default 5 min, as in etcd (<c>ttl</c> in <c>--auth-token</c>).</summary>
    public TimeSpan JwtTtl { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The cost of the hashes of new v3 passwords. Default 10, as in etcd (<c>--bcrypt-cost</c>).</summary>
    public int BcryptCost { get; init; } = PasswordHash.DefaultCost;

    /// <summary>
    /// The maximum number of revisions that a watch reads from history in one batch, and so in one response. The default is etcd's.
    /// </summary>
    internal int WatchBatchRevisionsMax { get; init; } = 1000;

    /// <summary>
    /// The maximum number of a stream's unsynced watches that read history before its synced watches and requests are served again.
    /// </summary>
    internal int WatchesPerCatchUpMax { get; init; } = 32;

    /// <summary>A read of the history that looks at more records is a long one: it waits behind other long ones, and is shared.</summary>
    internal int WatchShortReadRecordsMax { get; init; } = 5000;

    /// <summary>The maximum size of the changes queued for a slow stream. Its watches read later changes from history.</summary>
    internal long WatchQueueBytesMax { get; init; } = 32 * KiB * KiB;

    /// <summary>The maximum number of watches on a stream. Further ones are rejected.</summary>
    internal int WatchesPerStreamMax { get; init; } = 100_000;

    /// <summary>
    /// The maximum size of a client message. As in etcd, it includes an allowance for overhead that does not go into the log.
    /// </summary>
    internal int MessageBytesMax => RequestBytesMax + (512 * KiB);

    /// <summary>Returns the roles besides root that may make a call.</summary>
    public string[] RolesOf(string call) =>
        [.. CallRoles.Where(grant => grant.Call == call && GrantableCalls.Contains(call)).Select(static grant => grant.Role)];
}
