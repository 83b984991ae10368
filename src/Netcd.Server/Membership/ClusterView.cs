using System.Collections.Immutable;
using Netcd.Disk.Backend;
using Netcd.Raft;

namespace Netcd.Server.Membership;

/// <summary>The members, the removed members and the cluster version at one applied index. Immutable.</summary>
public sealed record ClusterView
{
    public static readonly ClusterView Empty = new();

    /// <summary>The members, sorted by ID.</summary>
    public ImmutableSortedDictionary<MemberId, MemberRecord> Members { get; init; } =
        ImmutableSortedDictionary<MemberId, MemberRecord>.Empty;

    /// <summary>The IDs of removed members, which can never rejoin.</summary>
    public ImmutableSortedSet<MemberId> Removed { get; init; } = [];

    /// <summary>The version that all members agreed on, such as <c>3.4.0</c>; null until it is decided.</summary>
    public string? Version { get; init; }

    /// <summary>Converts to the form in the backend file that etcd 3.4 keeps next to its snapshots.</summary>
    internal BackendMembership ToBackend() =>
        new(Members.ToDictionary(member => member.Key, member => MemberJson.WriteContext(member.Value)), Removed, Version);
}
