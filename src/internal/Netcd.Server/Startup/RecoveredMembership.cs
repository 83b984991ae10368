using System.Text.Json;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Wire;

namespace Netcd.Server.Startup;

/// <summary>The cluster membership at the commit index, computed before the log is applied.</summary>
/// <param name="View">The members as recorded in the store.</param>
/// <param name="Configuration">Raft's voters and learners.</param>
internal sealed record RecoveredMembership(ClusterView View, Configuration Configuration)
{
    /// <summary>Replays the committed configuration changes with the same validation as apply: an invalid change has no effect.</summary>
    /// <exception cref="EntryNotApplicableException">A change is malformed.</exception>
    public static RecoveredMembership Of(PersistedRaftState state, ClusterState cluster, Func<ulong, Version?> etcdReleaseAt)
    {
        var (view, configuration) = (cluster.View, state.Configuration);
        foreach (var entry in state.Entries.TakeWhile(entry => entry.Index <= state.HardState.Commit))
        {
            if (entry.Type != EntryType.ConfChange)
            {
                view = ClusterVersionEntry.Read(entry) is { } version ? view with { Version = version } : view;
                continue;
            }

            try
            {
                var change = ConfChangeCodec.Decode(entry.Data.Span);
                if (cluster.Validate(view, change, entry.Index, etcdReleaseAt(entry.Index)) is MembershipResult.Done done)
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
