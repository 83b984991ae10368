using System.Text.Json.Serialization;

namespace Netcd.Server.Cluster;

/// <summary>One member's status, as the reporting member sees it. Immutable.</summary>
/// <param name="Id">Its ID.</param>
/// <param name="Name">Empty until it has started.</param>
/// <param name="PeerUrls">Its peer URLs.</param>
/// <param name="Role">Either voter or learner.</param>
/// <param name="IsLeader">Whether it leads.</param>
/// <param name="Started">Whether it has ever started.</param>
public sealed record MemberStatus(
    string Id, string Name, [property: JsonPropertyName("peerURLs")] IReadOnlyList<string> PeerUrls, string Role, bool IsLeader,
    bool Started)
{
    /// <summary>The highest index known to be on its disk. Null if only the leader knows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public ulong? Match { get; init; }

    /// <summary>The number of entries by which it trails the leader. Null if only the leader knows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public ulong? Lag { get; init; }

    /// <summary>Its replication state: probe, replicate or snapshot. Null if only the leader knows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public string? State { get; init; }

    /// <summary>Since when it has been continuously reachable, or null if it is unreachable.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public string? ReachableSince { get; init; }

    internal bool IsVoter => Role == RoleOf(isLearner: false);

    internal static string RoleOf(bool isLearner) => isLearner ? "learner" : "voter";
}
