using System.Text.Json;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Apply;
using Netcd.Server.Membership;
using Netcd.Store;
using Netcd.Wire;

namespace Netcd.Server.Startup;

/// <summary>The members of the cluster at the commit index, before the log is applied.</summary>
/// <param name="View">The members as the store records them.</param>
/// <param name="Configuration">The voters and learners of consensus.</param>
internal sealed record RecoveredMembership(ClusterView View, Configuration Configuration)
{
    /// <summary>Judges the changes in the log as applying them will: one that does not fit changes nothing.</summary>
    /// <exception cref="EntryNotUnderstoodException">One of them is malformed.</exception>
    public static RecoveredMembership Of(RaftState state, KeyReader store)
    {
        var (view, configuration) = (ClusterViewReader.Read(store), state.Configuration);
        foreach (var entry in state.Entries.TakeWhile(entry => entry.Index <= state.HardState.Commit)
            .Where(entry => entry.Type == EntryType.ConfChange))
        {
            try
            {
                var change = ConfChangeCodec.Decode(entry.Data.Span);
                if (MembershipRules.Judge(view, change) is MembershipResult.Done done)
                {
                    view = MembershipRules.After(view, change.Type, done.Member);
                    configuration = configuration.With(change);
                }
            }
            catch (Exception malformed) when (malformed is WireFormatException or JsonException)
            {
                throw new EntryNotUnderstoodException(entry.Id, malformed.Message);
            }
        }

        return new RecoveredMembership(view, configuration);
    }
}
