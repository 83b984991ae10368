using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Entries;
using Netcd.Server.Proposals;
using Netcd.Store.V2;

namespace Netcd.Server.V2;

/// <summary>Applies v2 commands to the v2 store. Driver thread only.</summary>
internal sealed class V2Applier(V2Store store, ClusterState cluster)
{
    /// <param name="command">The command from the log.</param>
    /// <param name="index">The index of its entry.</param>
    /// <param name="nowNs">The current time, used only for the remaining TTLs in results. No stored state depends on it.</param>
    public ProposalResult Apply(V2Command command, ulong index, long nowNs)
    {
        switch (command.Method)
        {
            case V2Method.Put:
                if (command.Path == V2Rollback.Key)
                {
                    V2Rollback.Align(store, cluster, command.Value, index);
                }

                return Put(command, nowNs);
            case V2Method.Post:
                return Applied(store.Create(
                    command.Path, command.Directory, command.Value, inOrder: true, ExpirationOf(command), nowNs));
            case V2Method.Delete:
                return Applied(Delete(command, nowNs));
            case V2Method.Sync:
                store.DeleteExpired(command.TimeNs, nowNs);
                return ProposalResult.Done;
            case V2Method.QuorumGet:
                return ProposalResult.Done; // A quorum read only needs to reach this point in the log.
            case V2Method.Unknown:
                return ProposalResult.UnknownMethod;
            default:
                throw new EntryNotApplicableException(EntryId.Zero, $"method {command.Method}");
        }
    }

    private ProposalResult.V2Applied Put(V2Command command, long nowNs)
    {
        var expiration = ExpirationOf(command);
        return command.PrevExist switch
        {
            true when !command.IsConditional => Applied(
                store.Update(command.Path, command.Value, expiration, nowNs)),
            false => Applied(store.Create(
                command.Path, command.Directory, command.Value, inOrder: false, expiration, nowNs)),
            null when !command.IsConditional => Applied(store.Set(command.Path, command.Directory, command.Value, expiration, nowNs)),
            _ => Applied(store.CompareAndSwap(
                command.Path, command.PrevValue, command.PrevIndex, command.Value, expiration, nowNs)),
        };
    }

    private V2WriteResult Delete(V2Command command, long nowNs) => command.IsConditional
        ? store.CompareAndDelete(command.Path, command.PrevValue, command.PrevIndex, nowNs)
        : store.Delete(command.Path, command.Directory, command.Recursive, nowNs);

    private static Expiration ExpirationOf(V2Command command) =>
        new(command.ExpirationNs, Refresh: command.Refresh ?? false);

    private static ProposalResult.V2Applied Applied(V2WriteResult result) => new(result);
}
