using System.Collections.Immutable;
using Netcd.Raft;

namespace Netcd.Server.Cluster;

/// <summary>What <c>db</c> says about the cluster. It may be ahead of the snapshot. Immutable.</summary>
/// <param name="Index">The last entry that it includes.</param>
/// <param name="Ids">The members, present and removed.</param>
/// <param name="Version">The cluster version; null if it has none.</param>
/// <param name="Downgrade">The last downgrade; null if there never was one.</param>
internal sealed record StoredCluster(ulong Index, ImmutableHashSet<MemberId> Ids, Version? Version, DowngradeJob? Downgrade)
{
    public static StoredCluster None { get; } = new(Index: 0, Ids: [], Version: null, Downgrade: null);

    public EtcdFeatures Features => EtcdFeatures.Of(Version);
}
