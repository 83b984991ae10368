using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Server.Proposals;
using Netcd.Store.V2;

namespace Netcd.Server.V2.Auth;

/// <summary>Decides from replicated state whether clients have used the v2 API (decision 39). Thread-safe.</summary>
public sealed class V2Usage(V2StoreReader store, Proposer proposals)
{
    /// <summary>Reads the marker last, because it is written before the data that it overrides.</summary>
    public bool IsUsed => HasData && !IsMarkedUnused;

    public bool IsMarkedUnused => store.Peek(ClusterKeys.V2Unused) is not null;

    private bool HasData => store.Peek(KeySpaces.Client) is { ChildCount: > 0 }
        || store.Peek(KeySpaces.Auth) is not null
        || store.HasEventWithin(KeySpaces.Client);

    /// <summary>Sets or deletes the marker before a write. Returns false if the proposal failed.</summary>
    public async ValueTask<bool> TryMarkAsync(bool isUnused) => IsMarkedUnused == isUnused
        || await proposals.ProposeAsync(
            new V2Command { Method = isUnused ? V2Method.Put : V2Method.Delete, Path = ClusterKeys.V2Unused }, CancellationToken.None)
            is not ProposalResult.Failed;
}
