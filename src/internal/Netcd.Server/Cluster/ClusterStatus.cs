using System.Text.Json;
using System.Text.Json.Serialization;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Options;

namespace Netcd.Server.Cluster;

/// <summary>The body of <c>/netcd/members</c>: the cluster as one member sees it, and what its peers must know of it. Immutable.</summary>
/// <remarks>The last release reads some fields only by their presence: see docs/formats/peer.md before you add or omit one.</remarks>
public sealed record ClusterStatus
{
    /// <summary>The ID of the member that reports this status.</summary>
    [JsonPropertyName("answeredBy")]
    public string? ReportedBy { get; init; }

    /// <summary>The leader's ID; empty if no leader is known.</summary>
    public string? Leader { get; init; }

    public ulong Term { get; init; }

    /// <summary>No snapshot that the reporting member sends is newer than this.</summary>
    public ulong? CommitIndex { get; init; }

    [JsonPropertyName("voters")]
    public int VoterCount => Members.Count(static member => member.IsVoter);

    /// <summary>The number of voters needed for a write.</summary>
    public int Quorum => Majority.Of(VoterCount);

    [JsonPropertyName("reachableVoters")]
    public int ReachableVoterCount => Members.Count(static member => member is { IsVoter: true, ReachableSince: not null });

    /// <summary>How many of the currently reachable voters can fail without losing the quorum.</summary>
    public int MayLose => Math.Max(0, ReachableVoterCount - Quorum);

    /// <summary>The reporting member's v3 revision; null if it keeps no v3 data.</summary>
    public long? V3Revision { get; init; }

    /// <summary>Whether v3 authentication is on. Null if the reporting member keeps no v3 data, and so no users.</summary>
    [JsonPropertyName("v3AuthEnabled")]
    public bool? IsV3AuthEnabled { get; init; }

    /// <summary>
    /// Whether v3 leases were granted although no key was ever written, which the revision does not reveal. Revoked leases count, since
    /// the log may still have their grants.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool V3LeasesGranted { get; init; }

    /// <summary>The release of the etcds that are members, or were last; null if there never was one.</summary>
    public Version? EtcdRelease { get; init; }

    /// <summary>Whether v2 is in use in a cluster of version 3.6 or later, so that no etcd can be a member.</summary>
    [JsonPropertyName("wayBackClosed")]
    public bool IsWayBackClosed { get; init; }

    /// <summary>Why the reporting member refuses v2 writes, or null.</summary>
    public string? V2Refusal { get; init; }

    /// <summary>The reporting member's tag and claim for the backup. Empty before it has a tag; null without a backup.</summary>
    public string? Backup { get; init; }

    /// <summary>The last entry that the reporting member has uploaded; 0 unless it writes the backup.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ulong BackupIndex { get; init; }

    /// <summary>Whether damage keeps the reporting member from sending a snapshot to a peer.</summary>
    [JsonPropertyName("stateDamaged"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsStateDamaged { get; init; }

    /// <summary>Under a NOSPACE alarm, whether the reporting member has had free space for a while; otherwise null.</summary>
    [JsonPropertyName("v3Room")]
    public bool? HasHadRoom { get; init; }

    /// <summary>Sorted by ID.</summary>
    public IReadOnlyList<MemberStatus> Members { get => field ?? []; init; }

    /// <summary>The reporting member's netcd release.</summary>
    public string? Version { get; init; }

    /// <summary>The reporting member's history ID.</summary>
    [JsonPropertyName("historyId")]
    public string? HistoryText { get; init; }

    /// <summary>Whether the reporting member's log showed at its start that it has published itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasRunBefore { get; init; }

    /// <summary>The IDs of the clusters from which the data was restored, separated by commas; null for none.</summary>
    public string? RestoredFrom { get; init; }

    public ulong? LastTerm { get; init; }

    public ulong? LastIndex { get; init; }

    /// <summary>What the other members compare with their own state; null if the reporting member keeps no v3 data.</summary>
    public string? StateSamples { get; init; }

    /// <summary>The reporting member's settings that all members should agree on.</summary>
    [JsonPropertyName("settings")]
    public IReadOnlyDictionary<string, string>? SettingValues { get; init; }

    /// <summary>Only the last release reads this.</summary>
    public bool SendsRepairs { get; init; }

    /// <summary>The member that a client has asked, which may pass on the leader's status. Null for a peer.</summary>
    public OwnStatus? Self { get; init; }

    internal HistoryId History => HistoryId.Parse(HistoryText);

    /// <summary>The end of the reporting member's log; null while a repair may have set a part of it aside.</summary>
    internal EntryId? LastEntry => (LastTerm, LastIndex) is ({ } term, { } index) ? new EntryId(term, index) : null;

    internal SharedSettings? Settings => SettingValues is { } values ? SharedSettings.Read(values) : null;

    /// <summary>Returns null if the response is not such a status.</summary>
    internal static ClusterStatus? Parse(byte[] json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ClusterStatusJson.Default.ClusterStatus);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ClusterStatus))]
public sealed partial class ClusterStatusJson : JsonSerializerContext;
