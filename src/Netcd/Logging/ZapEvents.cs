namespace Netcd.Logging;

/// <summary>An event's form in etcd's structured log, where it differs from the plain log.</summary>
/// <param name="Message">The constant message.</param>
/// <param name="Fields">Each field's name, with the name of the argument in netcd's message that supplies its value.</param>
internal sealed record ZapEvent(string Message, params IReadOnlyList<(string Field, string Source)> Fields);

/// <summary>The events that netcd shares with etcd, by netcd's event ID. All other events use their plain text as the message.</summary>
internal static class ZapEvents
{
    /// <summary>The ID of events that only the structured log shows. Their fields come from <c>LogFields</c>.</summary>
    public const int Structured = 5043;

    public const string LocalMember = "local-member-id";
    public const string Cluster = "cluster-id";

    private static readonly (string, string) Self = (LocalMember, "");
    private static readonly (string, string) SameCluster = (Cluster, "");
    private static readonly (string, string) Peer = ("remote-peer-id", "Member");
    private static readonly (string, string)[] Rejection = [("remote-addr", "From"), ("server-name", "ServerName"), ("error", "Reason")];

    /// <summary>
    /// Events that the structured log omits, because <see cref="Structured"/> and "serving client traffic" carry the same data.
    /// </summary>
    private static readonly HashSet<int> PlainLogOnly = [5000, 5001, 5004, 5005, 5006, 5025];

    public static IReadOnlyDictionary<int, ZapEvent> All { get; } = new Dictionary<int, ZapEvent>
    {
        [2000] = new("added remote peer", Self, Peer),
        [2001] = new("removed remote peer", Self, ("removed-remote-peer-id", "Member")),
        [2010] = new("peer became active", ("peer-id", "Member")),
        [2011] = new("peer became inactive (message send to peer failed)", ("peer-id", "Member")),
        [2013] = new(
            "request sent was ignored due to cluster ID mismatch", Peer, ("remote-peer-cluster-id", "RemoteCluster"),
            ("local-member-cluster-id", "LocalCluster")),
        [2020] = new("established TCP streaming connection with remote peer", ("stream-{End}-type", "Source"), Self, Peer),
        [2021] = new("lost TCP streaming connection with remote peer", ("stream-{End}-type", "Source"), Self, Peer),
        [2022] = new("closed TCP streaming connection with remote peer", ("stream-writer-type", "Source"), Peer),
        [2040] = new("sending database snapshot", ("snapshot-index", "Index"), Peer),
        [2041] = new("sent database snapshot", ("snapshot-index", "Index"), Peer),
        [2043] = new("receiving database snapshot", Self, ("remote-snapshot-sender-id", "Member")),
        [2044] = new(
            "received and saved database snapshot", Self, ("remote-snapshot-sender-id", "Member"),
            ("incoming-snapshot-index", "Index")),
        [3000] = new("starting local member", (LocalMember, "Member"), (Cluster, "Cluster")),
        [3001] = new(
            "restarting local member", (Cluster, "Cluster"), (LocalMember, "Member"), ("commit-index", "Commit")),
        [3002] = new("recovered v2 store from snapshot", ("snapshot-index", "Index")),
        [3004] = new(
            "published local member to cluster through raft", Self, ("local-member-attributes", "Attributes"),
            (Cluster, "Cluster")),
        [3010] = new(
            "added member", (Cluster, "Cluster"), Self, ("added-peer-id", "Member"), ("added-peer-peer-urls", "PeerUrls")),
        [3020] = new(
            "triggering snapshot", Self, ("local-member-applied-index", "Applied"), ("local-member-snapshot-index", "Last")),
        [3021] = new("saved snapshot", ("snapshot-index", "Index")),
        [3023] = new("compacted Raft logs", ("compact-index", "Index")),
        [3039] = new("setting up initial cluster version", ("cluster-version", "Version")),
        [3040] = new("updating cluster version", ("from", "Before"), ("to", "Version")),
        [3041] = new("set initial cluster version", SameCluster, Self, ("cluster-version", "Version")),
        [3042] = new("updated cluster version", SameCluster, Self, ("from", "Before"), ("to", "Version")),
        [3050] = new(
            "leadership transfer starting", (LocalMember, "Member"), ("current-leader-member-id", "Member"),
            ("transferee-member-id", "Successor")),
        [3052] = new(
            "updated member", (Cluster, "Cluster"), Self, ("updated-remote-peer-id", "Member"),
            ("updated-remote-peer-urls", "PeerUrls")),
        [3053] = new("removed member", (Cluster, "Cluster"), Self, ("removed-remote-peer-id", "Member")),
        [3070] = new("enabled capabilities for version", ("cluster-version", "Version")),
        [3071] = new("starting etcd server", Self, ("local-server-version", "Own"), ("cluster-version", "Cluster")),
        [3074] = new(
            "leadership transfer finished", (LocalMember, "Member"), ("old-leader-member-id", "Member"),
            ("new-leader-member-id", "Successor"), ("took-ms", "TookMs")),
        [3075] = new("skipped leadership transfer; local server is not leader", Self),
        [3076] = new("skipped leadership transfer for single voting member cluster", Self),
        [3080] = new(
            "recovered/added member from store", (Cluster, "Cluster"), Self, ("recovered-remote-peer-id", "Member"),
            ("recovered-remote-peer-urls", "PeerUrls")),
        [3081] = new("set cluster version from store", ("cluster-version", "Version")),
        [3444] = new("finished peer corruption check", ("number-of-peers-checked", "Count")),
        [3445] = new("finished compaction hash check", ("number-of-hashes-checked", "Count")),
        [3470] = new("finished scheduled compaction", ("compact-revision", "Revision")),
        [5003] = new("server has been already initialized"),
        [5008] = new("received signal; shutting down", ("signal", "Signal")),
        [5024] = new("rejected connection on client endpoint", Rejection),
        [5150] = new("rejected connection on peer endpoint", Rejection),
        [5041] = new("serving client traffic insecurely; this is strongly discouraged!", ("address", "Address")),
        [5042] = new("serving client traffic securely", ("address", "Address")),
        [6660] = new("apply request took too long"),
        [6661] = new("request stats"),
    };

    /// <summary>Whether the given log format shows an event.</summary>
    public static bool IsShown(int eventId, bool isZap) => isZap ? !PlainLogOnly.Contains(eventId) : eventId != Structured;
}
