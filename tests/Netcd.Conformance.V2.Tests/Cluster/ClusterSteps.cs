namespace Netcd.Conformance.V2.Tests.Cluster;

/// <summary>The requests to compare, grouped by topic.</summary>
internal static class ClusterSteps
{
    private const string Form = "application/x-www-form-urlencoded";

    /// <summary>Reads every endpoint that describes the cluster.</summary>
    public static IEnumerable<ClusterStep> Reads(string role) =>
    [
        new(role, "GET", "/v2/members"),
        new(role, "GET", "/v2/members/leader"),
        new(role, "GET", "/v2/members/{id-L}"),
        new(role, "GET", "/v2/stats/leader"),
        new(role, "GET", "/v2/stats/self"),
        new(role, "GET", "/v2/machines"),
        new(role, "GET", "/health"),
        new(role, "GET", "/version"),
    ];

    /// <summary>Key operations through one member, leader or follower.</summary>
    public static IEnumerable<ClusterStep> Keys(string role) =>
    [
        Write(role, "PUT", $"/v2/keys/{role}", "value=1"),
        Write(role, "PUT", $"/v2/keys/{role}", "value=2&prevValue=1"),
        Write(role, "PUT", $"/v2/keys/{role}", "value=3&prevValue=1"),
        Write(role, "PUT", $"/v2/keys/{role}/x", "value=1"),
        Write(role, "POST", $"/v2/keys/{role}queue", "value=1"),
        new(role, "GET", $"/v2/keys/{role}"),
        new(role, "GET", $"/v2/keys/{role}?quorum=true"),
        new(role, "GET", "/v2/keys/none?quorum=true"),
        new(role, "DELETE", $"/v2/keys/{role}"),
        new(role, "DELETE", $"/v2/keys/{role}"),
        new(role, "GET", "/v2/keys/?recursive=true&sorted=true"),
    ];

    /// <summary>Requests to the peer port from a client that is not a member.</summary>
    public static IEnumerable<ClusterStep> PeerPort(string role)
    {
        ClusterStep[] steps =
        [
            new(role, "GET", "/members"),
            new(role, "POST", "/members"),
            new(role, "HEAD", "/members"),
            new(role, "GET", "/members/"),
            new(role, "GET", "/version"),
            new(role, "DELETE", "/version"),
            new(role, "GET", "/members/promote"),
            new(role, "GET", "/members/promote/1"),
            new(role, "POST", "/members/promote/"),
            new(role, "POST", "/members/promote/x"),
            new(role, "POST", "/members/promote/1"),
            new(role, "POST", "/members/promote/{number-G}"),
            new(role, "GET", "/leases"),
            new(role, "POST", "/leases") { Body = "x" },
            new(role, "POST", "/leases") { Body = "\u0008\u0001" },
            new(role, "POST", "/leases/internal") { Body = "\u0008\u0001" },
            new(role, "POST", "/leases/internal") { Body = "\n\u0002\u0008\u0001" },
            new(role, "GET", "/raft"),
            new(role, "POST", "/raft"),
            new(role, "GET", "/raft/stream"),
            new(role, "GET", "/raft/stream/message/1"),
            new(role, "POST", "/raft/stream/message/1"),
            new(role, "GET", "/raft/snapshot"),
            new(role, "POST", "/raft/snapshot"),
            new(role, "GET", "/health"),
            new(role, "OPTIONS", "/v2/keys"),
        ];
        return steps.Select(step => step with { IsForPeerPort = true });
    }

    public static IEnumerable<ClusterStep> RejectedChanges(string role) =>
    [
        Add(role, "{peer-L}") with { Until = "409" }, // Retry until all members have been connected for five seconds.
        Add(role, "http://127.0.0.1:1\",\"{peer-G}"),
        Add(role, "nonsense"),
        Update(role, "{id-F}", "{peer-G}"),
        Update(role, "1234", "http://127.0.0.1:1"),
        Update(role, "1234", "{peer-G}"),
        Update(role, "zz", "{peer-G}"),
        new(role, "DELETE", "/v2/members/1234"),
        new(role, "DELETE", "/v2/members/zz"),
        new(role, "DELETE", "/v2/members"),
    ];

    public static IEnumerable<ClusterStep> PeerUrlUpdates(string role) =>
    [
        Update(role, "{id-L}", "{peer-L}"),
        Update(role, "{id-L}", "{peer-L}\",\"http://127.0.0.1:1"),
        new(role, "GET", "/v2/members"),
        new(role, "GET", "/v2/keys/none"),
        Update(role, "{id-L}", "{peer-L}"),
        new(role, "GET", "/v2/members"),
        new(role, "GET", "/v2/keys/none"),
    ];

    public static IEnumerable<ClusterStep> AddingAndRemoving(string role) =>
    [
        Add(role, "http://127.0.0.1:1") with { Until = "201" },
        new(role, "GET", "/v2/members"),
        new(role, "GET", "/v2/machines"),
        new(role, "GET", "/v2/keys/none"),
        // One unstarted member is enough to block further additions.
        Add(role, "http://127.0.0.1:2") with { Accepted = "refusal-tells-why" },
        Update(role, "{added}", "http://127.0.0.1:3"),
        new(role, "GET", "/v2/members"),
        new(role, "DELETE", "/v2/members/{added}"),
        new(role, "DELETE", "/v2/members/{added}"),
        Update(role, "{added}", "http://127.0.0.1:3"),
        new(role, "GET", "/v2/members"),
        new(role, "GET", "/v2/keys/none"),
    ];

    /// <summary>Requests to the only running member of three.</summary>
    public static IEnumerable<ClusterStep> WithoutQuorum(string role) =>
    [
        new(role, "GET", "/v2/members/leader") { Until = "During election" },
        new(role, "GET", "/v2/members"),
        new(role, "GET", "/v2/stats/leader"),
        new(role, "GET", "/v2/machines"),
        new(role, "GET", "/health"),
        new(role, "GET", "/version"),
        new(role, "GET", "/v2/keys/none"),
        new(role, "GET", "/v2/keys/Lqueue?recursive=true&sorted=true"),
        Add(role, "http://127.0.0.1:2") with { Accepted = "refusal-tells-why" },
        new(role, "DELETE", "/v2/members/{id-F}") { Accepted = "refusal-tells-why" },
    ];

    /// <summary>Requests that time out on a member without quorum.</summary>
    public static IEnumerable<ClusterStep> TimingOut(string role) =>
    [
        new(role, "GET", "/v2/keys/none?quorum=true"),
        Write(role, "PUT", "/v2/keys/x", "value=1"),
        Write(role, "POST", "/v2/keys/x", "value=1"),
        new(role, "DELETE", "/v2/keys/x"),
        Update(role, "{id-L}", "http://127.0.0.1:2"),
        new(role, "DELETE", "/v2/members/1234"),
    ];

    private static ClusterStep Write(string role, string method, string target, string form) =>
        new(role, method, target) { Body = form, ContentType = Form };

    private static ClusterStep Add(string role, string urls) =>
        new(role, "POST", "/v2/members") { Body = Urls(urls) };

    private static ClusterStep Update(string role, string id, string urls) =>
        new(role, "PUT", "/v2/members/" + id) { Body = Urls(urls) };

    private static string Urls(string urls) => "{\"peerURLs\":[\"" + urls + "\"]}";
}
