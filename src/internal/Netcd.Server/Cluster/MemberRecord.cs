using System.Collections.Immutable;
using Netcd.Raft;

namespace Netcd.Server.Cluster;

/// <summary>One member of the cluster, as recorded in the store. Immutable.</summary>
public sealed record MemberRecord
{
    public required MemberId Id { get; init; }

    /// <summary>Empty until the member has started for the first time.</summary>
    public string Name { get; init; } = "";

    /// <summary>The URLs at which other members reach it.</summary>
    public ImmutableArray<string> PeerUrls { get; init; } = [];

    /// <summary>The URLs at which clients reach it. Empty until its first start.</summary>
    public ImmutableArray<string> ClientUrls { get; init; } = [];

    public bool IsLearner { get; init; }

    public bool IsStarted => Name.Length > 0;

    /// <summary>Whether it has ever published its client URLs. Initial members have a name even before that.</summary>
    public bool HasPublished => ClientUrls.Length > 0;
}
