using System.Collections.Immutable;
using Netcd.Disk.Backend;
using Netcd.Raft;
using Netcd.Transport;

namespace Netcd.Server.Cluster;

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
    public string? Version
    {
        get;
        init => (field, IsEtcd35) = (value, EtcdVersion.TryParse(value, out var version) && version >= AnnouncedVersion.Etcd35.Cluster);
    }

    /// <summary>Whether the version is 3.5 or later. Where 3.5 responds otherwise than 3.4, this decides.</summary>
    public bool IsEtcd35 { get; private init; }

    /// <summary>Converts to the form in the backend file that etcd 3 keeps next to its snapshots.</summary>
    /// <param name="term">The term of the entry at which this is the membership.</param>
    internal BackendMembership ToBackend(ulong term) =>
        new(Members.ToDictionary(member => member.Key, member => MemberJson.WriteContext(member.Value)), Removed, Version)
        {
            Learners = [.. Members.Values.Where(static member => member.IsLearner).Select(static member => member.Id)],
            Term = term,
        };
}
