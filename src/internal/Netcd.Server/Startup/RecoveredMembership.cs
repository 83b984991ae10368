using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;

namespace Netcd.Server.Startup;

/// <summary>The cluster membership at the commit index, computed before the log is applied.</summary>
/// <param name="View">The members as recorded in the store.</param>
/// <param name="Configuration">Raft's voters and learners.</param>
internal sealed record RecoveredMembership(ClusterView View, Configuration Configuration)
{
    /// <summary>Adds a configuration change with the same validation as apply: an invalid change has no effect.</summary>
    /// <exception cref="EntryNotApplicableException">The change is malformed.</exception>
    public RecoveredMembership With(Entry entry, ClusterState cluster, Version? etcdRelease) => DecodedEntry.Guard(entry, entry =>
    {
        var change = ConfChangeCodec.Decode(entry.Data.Span);
        return cluster.Validate(View, change, entry.Index, etcdRelease) is MembershipResult.Done done
            ? new RecoveredMembership(MembershipRules.Apply(View, change.Type, done.Member), Configuration.With(change))
            : this;
    });
}
