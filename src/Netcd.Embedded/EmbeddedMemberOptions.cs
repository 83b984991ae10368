using Netcd.Embedded.Tls;

namespace Netcd.Embedded;

/// <summary>How one member runs inside of a program. What has the name of one of netcd's flags means the same.</summary>
/// <remarks>Several URLs or members are one text, with commas between them, as in the flags and variables of netcd.</remarks>
public sealed class EmbeddedMemberOptions
{
    /// <summary>The name of the member, which no other member of the cluster has. Default <c>default</c>.</summary>
    public string Name { get; set; } = "default";

    /// <summary>The directory for everything that the member keeps; it is made if it does not exist. Must be given.</summary>
    public string DataDirectory { get; set; } = "";

    /// <summary>Where clients are served. Default <c>http://127.0.0.1:2379</c>.</summary>
    public string ListenClientUrls { get; set; } = "http://127.0.0.1:2379";

    /// <summary>What clients are told to call; empty, the default, for <see cref="ListenClientUrls"/>.</summary>
    public string AdvertiseClientUrls { get; set; } = "";

    /// <summary>Where other members are served. Default <c>http://127.0.0.1:2380</c>.</summary>
    public string ListenPeerUrls { get; set; } = "http://127.0.0.1:2380";

    /// <summary>
    /// The members that found the cluster, such as <c>a=http://10.0.0.1:2380,b=http://10.0.0.2:2380</c>, with the URLs at which
    /// they reach each other. Empty, the default: this member alone. A data directory that was in use knows better.
    /// </summary>
    public string InitialCluster { get; set; } = "";

    /// <summary>Tells apart clusters that were founded with the same URLs. Default <c>etcd-cluster</c>.</summary>
    public string InitialClusterToken { get; set; } = "etcd-cluster";

    /// <summary>Whether a new member joins a running cluster, to which it was added, and does not found one.</summary>
    public bool JoinsExisting { get; set; }

    /// <summary>How often a leader says that it leads; the same for all members. Default 100 ms.</summary>
    public TimeSpan HeartbeatInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>After which silence a new leader is elected: 5 to 500 heartbeats, the same for all members. Default 1 s.</summary>
    public TimeSpan ElectionTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>After how many writes a snapshot is taken. Default 100,000.</summary>
    public int SnapshotCount { get; set; } = 100_000;

    /// <summary>
    /// Whether clients get etcd's v3 API, over gRPC and as JSON. Default true. The users of the v2 API do not protect its keys. While it
    /// is off, the member still keeps and replicates them.
    /// </summary>
    public bool EnableV3 { get; set; } = true;

    /// <summary>The certificates of those URLs for clients that say https; null if none does.</summary>
    public EmbeddedTls? ClientTls { get; set; }

    /// <summary>The certificates among members whose URLs say https; null if none does.</summary>
    public EmbeddedTls? PeerTls { get; set; }

    /// <summary>Where clients in this process reach the member.</summary>
    public IReadOnlyList<Uri> Endpoints() => [.. UrlList.Read(ListenClientUrls).Select(UrlList.OnThisMachine)];

    /// <summary>All that is wrong with these options, one sentence each. Empty if a member can be started with them.</summary>
    public IReadOnlyList<string> Problems() => [.. OptionsCheck.ProblemsOf(this)];
}
