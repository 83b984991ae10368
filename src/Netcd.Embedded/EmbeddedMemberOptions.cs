using Netcd.Embedded.Tls;

namespace Netcd.Embedded;

/// <summary>The configuration of an embedded member. An option named like a netcd flag has the same meaning.</summary>
/// <remarks>Lists of URLs or members are comma-separated strings, as in netcd's flags and environment variables.</remarks>
public sealed class EmbeddedMemberOptions
{
    /// <summary>The member's name, which must be unique in the cluster. Default <c>default</c>.</summary>
    public string Name { get; set; } = "default";

    /// <summary>The data directory, which is created if it does not exist. Required.</summary>
    public string DataDirectory { get; set; } = "";

    /// <summary>The URLs to listen on for clients. Default <c>http://127.0.0.1:2379</c>.</summary>
    public string ListenClientUrls { get; set; } = "http://127.0.0.1:2379";

    /// <summary>The client URLs to advertise. Empty, the default, means <see cref="ListenClientUrls"/>.</summary>
    public string AdvertiseClientUrls { get; set; } = "";

    /// <summary>
    /// The origins of the web pages that may use the API (<c>--cors</c>), such as <c>https://example.com</c>, or <c>*</c> for all. Empty,
    /// the default, allows none.
    /// </summary>
    public string Cors { get; set; } = "";

    /// <summary>The URLs to listen on for peers. Default <c>http://127.0.0.1:2380</c>.</summary>
    public string ListenPeerUrls { get; set; } = "http://127.0.0.1:2380";

    /// <summary>
    /// The initial members with their peer URLs, such as <c>a=http://10.0.0.1:2380,b=http://10.0.0.2:2380</c>. Empty, the default,
    /// means this member alone. The membership in an existing data directory takes precedence.
    /// </summary>
    public string InitialCluster { get; set; } = "";

    /// <summary>Distinguishes clusters that are bootstrapped with the same URLs. Default <c>etcd-cluster</c>.</summary>
    public string InitialClusterToken { get; set; } = "etcd-cluster";

    /// <summary>Whether a new member joins a running cluster to which it has been added, instead of bootstrapping a new one.</summary>
    public bool JoinsExisting { get; set; }

    /// <summary>The interval between the leader's heartbeats, which must be the same on all members. Default 100 ms.</summary>
    public TimeSpan HeartbeatInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// How long a follower waits for a heartbeat before it starts an election: 5 to 500 heartbeat intervals, and the same on all
    /// members. Default 1 s.
    /// </summary>
    public TimeSpan ElectionTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The number of writes between snapshots. Default 100,000.</summary>
    public int SnapshotCount { get; set; } = 100_000;

    /// <summary>Whether this member leads only while no other can, as with <c>--avoid-leadership</c>.</summary>
    public bool AvoidsLeadership { get; set; }

    /// <summary>
    /// Whether clients get etcd's v3 API, over gRPC and as JSON. Default true. The users of the v2 API do not protect its keys. While it
    /// is off, the member still keeps and replicates them.
    /// </summary>
    public bool EnableV3 { get; set; } = true;

    /// <summary>
    /// How long old v3 revisions are kept (<c>--auto-compaction-retention</c>). Zero, the default, keeps them until the quota is near.
    /// </summary>
    public TimeSpan RetentionPeriod { get; set; }

    /// <summary>How many old v3 revisions are kept, instead of a period. Applied every five minutes. Default 0: no limit.</summary>
    public long RetentionRevisions { get; set; }

    /// <summary>
    /// The limit for v3 keys with their old revisions (<c>--quota-backend-bytes</c>); negative for none. Zero, the default, means 2 GiB.
    /// Near that limit or that of its memory, a member without a retention compacts the oldest revisions. With a retention, it keeps
    /// them, and writes fail until they have been compacted.
    /// </summary>
    public long QuotaBytes { get; set; }

    /// <summary>A key request or an apply that takes longer is logged, with its keys. Default 100 ms.</summary>
    public TimeSpan WarningApplyDuration { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The statistics of any request that takes longer are logged. Default 300 ms.</summary>
    public TimeSpan WarningUnaryRequestDuration { get; set; } = TimeSpan.FromMilliseconds(300);

    /// <summary>The TLS settings for HTTPS client URLs; null if there are none.</summary>
    public EmbeddedTls? ClientTls { get; set; }

    /// <summary>The TLS settings for HTTPS peer URLs; null if there are none.</summary>
    public EmbeddedTls? PeerTls { get; set; }

    /// <summary>Returns the URLs at which clients in this process can reach the member.</summary>
    public IReadOnlyList<Uri> Endpoints() => [.. UrlList.Parse(ListenClientUrls).Select(UrlList.ToLocalUrl)];

    /// <summary>Validates the options and returns one sentence per problem. Empty if they are valid.</summary>
    public IReadOnlyList<string> Problems() => [.. EmbeddedOptionsValidator.ProblemsOf(this)];
}
