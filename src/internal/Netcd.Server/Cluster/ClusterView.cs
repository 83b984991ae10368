using System.Collections.Immutable;
using Netcd.Disk.Backend.Schema;
using Netcd.Raft;
using Netcd.Transport;

namespace Netcd.Server.Cluster;

/// <summary>The members, the removed members, the cluster version and the downgrade at one applied index. Immutable.</summary>
public sealed record ClusterView
{
    public static readonly ClusterView Empty = new();

    /// <summary>The members, sorted by ID.</summary>
    public ImmutableSortedDictionary<MemberId, MemberRecord> Members { get; init; } =
        ImmutableSortedDictionary<MemberId, MemberRecord>.Empty;

    /// <summary>The IDs of removed members, which can never rejoin.</summary>
    public ImmutableSortedSet<MemberId> Removed { get; init; } = [];

    /// <summary>The version that all members agreed on, such as <c>3.4.0</c>; null until it is decided.</summary>
    public string? Version
    {
        get;
        init => (field, ParsedVersion) = (value, EtcdVersion.TryParse(value, out var version) ? version : null);
    }

    /// <summary>The same as numbers.</summary>
    public Version? ParsedVersion { get; private init; }

    /// <summary>What every member has at this version.</summary>
    public EtcdFeatures Features => EtcdFeatures.Of(ParsedVersion);

    /// <summary>The last downgrade; null if there never was one.</summary>
    public DowngradeJob? Downgrade { get; init; }

    public bool IsDowngrading => Downgrade is { IsEnabled: true };

    public int LearnerCount => Members.Values.Count(static member => member.IsLearner);

    /// <summary>Whether the selected members include a majority of the voters.</summary>
    public bool IsQuorum(Func<MemberId, bool> isSelected) =>
        Members.Values.Count(member => !member.IsLearner && isSelected(member.Id)) >= Majority.Of(Members.Count - LearnerCount);

    /// <summary>Converts to the form in the backend file that etcd 3 keeps next to its snapshots.</summary>
    /// <param name="term">The term of the entry at which this is the membership.</param>
    internal BackendMembership ToBackend(ulong term) =>
        new(Members.ToDictionary(member => member.Key, member => MemberJson.WriteContext(member.Value)), Removed, Version)
        {
            Learners = [.. Members.Values.Where(static member => member.IsLearner).Select(static member => member.Id)],
            Term = term,
            Downgrade = Downgrade?.ToJson(),
        };
}
