using System.Text.Json;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Store.V2;
using Netcd.Wire;

namespace Netcd.Server.Startup;

/// <summary>The cluster membership at the commit index, computed before the log is applied.</summary>
/// <param name="View">The members as recorded in the store.</param>
/// <param name="Configuration">Raft's voters and learners.</param>
internal sealed record RecoveredMembership(ClusterView View, Configuration Configuration)
{
    /// <summary>Replays the committed configuration changes with the same validation as apply: an invalid change has no effect.</summary>
    /// <exception cref="EntryNotApplicableException">A change is malformed.</exception>
    public static RecoveredMembership Of(PersistedRaftState state, V2StoreReader store, Func<ulong, Version?> etcdReleaseAt)
    {
        var (view, configuration) = (ClusterViewReader.Read(store), state.Configuration);
        foreach (var entry in state.Entries.TakeWhile(entry => entry.Index <= state.HardState.Commit)
            .Where(entry => entry.Type == EntryType.ConfChange))
        {
            try
            {
                var change = ConfChangeCodec.Decode(entry.Data.Span);
                if (MembershipRules.Validate(view, change, etcdReleaseAt(entry.Index)) is MembershipResult.Done done)
                {
                    view = MembershipRules.Apply(view, change.Type, done.Member);
                    configuration = configuration.With(change);
                }
            }
            catch (Exception malformed) when (malformed is WireFormatException or JsonException)
            {
                throw new EntryNotApplicableException(entry.Id, malformed.Message);
            }
        }

        return new RecoveredMembership(view, configuration);
    }
}
