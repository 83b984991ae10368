using Netcd.Raft.Log;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;
using Netcd.Store;

namespace Netcd.Server.Apply;

/// <summary>Carries out the commands of the v2 API on its keys. Driver thread only.</summary>
internal sealed class KeysApplier(KeyStore store, ClusterMembership membership, VersionGate? versions)
{
    /// <param name="command">What the log says.</param>
    /// <param name="nowNs">The clock, for the remaining time shown in results; no stored state depends on it.</param>
    public ProposalResult Apply(KeyCommand command, long nowNs)
    {
        switch (command.Method)
        {
            case KeyMethod.Put:
                return Put(command, nowNs);
            case KeyMethod.Post:
                return Applied(store.Create(
                    command.Path, command.Directory, command.Value, inOrder: true, ExpirationOf(command), nowNs));
            case KeyMethod.Delete:
                return Applied(Delete(command, nowNs));
            case KeyMethod.Sync:
                store.DeleteExpired(command.TimeNs, nowNs);
                return ProposalResult.Done;
            case KeyMethod.QuorumGet:
                return ProposalResult.Done; // Having come this far is all that it asked of the log.
            case KeyMethod.Unknown:
                return ProposalResult.UnknownMethod;
            default:
                throw new EntryNotUnderstoodException(EntryId.Zero, $"method {command.Method}");
        }
    }

    private ProposalResult Put(KeyCommand command, long nowNs)
    {
        var expiration = ExpirationOf(command);
        return command.PrevExist switch
        {
            true when !command.Compares => Applied(
                store.Update(command.Path, command.Value, expiration, nowNs)),
            false => Applied(store.Create(
                command.Path, command.Directory, command.Value, inOrder: false, expiration, nowNs)),
            null when !command.Compares => Set(command, expiration, nowNs),
            _ => Applied(store.CompareAndSwap(
                command.Path, command.PrevValue, command.PrevIndex, command.Value, expiration, nowNs)),
        };
    }

    private ProposalResult Set(KeyCommand command, Expiration expiration, long nowNs)
    {
        if (ClusterKeys.TryParseAttributes(command.Path, out var member))
        {
            if (membership.Current.Removed.Contains(member))
            {
                return ProposalResult.Done; // etcd: a removed member that still publishes leaves no trace.
            }

            membership.ApplyAttributes(member, command.Value);
        }
        else if (command.Path == ClusterKeys.Version)
        {
            versions?.Check(command.Value); // An offline replay accepts any version.
            membership.ApplyVersion(command.Value);
        }

        return Applied(store.Set(command.Path, command.Directory, command.Value, expiration, nowNs));
    }

    private StoreResult Delete(KeyCommand command, long nowNs) => command.Compares
        ? store.CompareAndDelete(command.Path, command.PrevValue, command.PrevIndex, nowNs)
        : store.Delete(command.Path, command.Directory, command.Recursive, nowNs);

    private static Expiration ExpirationOf(KeyCommand command) =>
        new(command.ExpirationNs, Refresh: command.Refresh ?? false);

    private static ProposalResult.Applied Applied(StoreResult result) => new(result);
}
