using System.Collections.Immutable;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;

namespace Netcd.Server.Startup;

/// <summary>
/// Builds the configuration changes that reduce a cluster to this member. Each must be valid after the previous one, both here and in
/// an etcd that opens the directory later, because invalid changes are skipped.
/// </summary>
internal static class ForceNewClusterChanges
{
    private static readonly ImmutableArray<string> DefaultPeerUrls34 = ["http://localhost:2380"];
    private static readonly ImmutableArray<string> DefaultPeerUrls23 = ["http://localhost:7001", "http://localhost:2380"];

    /// <exception cref="MemberStartException">The member was removed. A removed member cannot return.</exception>
    public static IEnumerable<ConfChange> Build(
        MemberOptions options, Dialect dialect, MemberId self, RecoveredMembership recovered)
    {
        var (view, configuration) = recovered;
        if (view.Removed.Contains(self))
        {
            throw new MemberStartException(
                $"member {self} was removed from its cluster, and the ID of a removed member cannot be reused; nothing was "
                + $"changed. To keep using its keys and users, run \"netcdctl backup --data-dir {options.DataDirectory} --backup-dir "
                + "<new directory>\", which gives them to a new member, and start that with --force-new-cluster.");
        }

        var removals = configuration.Voters.Union(configuration.Learners).Union(view.Members.Keys).Remove(self).Select(
            member => new ConfChange { Type = ConfChangeType.RemoveMember, Member = member });
        if (configuration.IsVoter(self))
        {
            return removals;
        }

        // Make this member a voter first: etcd 3.4 needs at least one voter at all times.
        return configuration.Contains(self)
            ? [.. Promotion(view.Members[self]), .. removals]
            : Addition(options.AdvertisePeerUrls ?? (dialect == Dialect.Etcd34 ? DefaultPeerUrls34 : DefaultPeerUrls23));

        IEnumerable<ConfChange> Addition(ImmutableArray<string> peerUrls)
        {
            var member = new MemberRecord { Id = self, PeerUrls = peerUrls };
            return MembershipRules.IsPeerUrlTaken(view, member)

                // A backup that replaces its source member: that member holds the URL until it is removed.
                ? [Change(ConfChangeType.AddMember, member with { PeerUrls = [] }), .. removals,
                    Change(ConfChangeType.UpdateMember, member)]
                : [Change(ConfChangeType.AddMember, member), .. removals];
        }
    }

    /// <summary>Promotes this member, because a cluster of one learner could never elect a leader.</summary>
    private static IEnumerable<ConfChange> Promotion(MemberRecord self)
    {
        var promotion = new ConfChange
        {
            Type = ConfChangeType.AddMember,
            Member = self.Id,
            Context = MemberJson.WritePromotion(self.Id),
        };
        return self.IsLearner
            ? [promotion]

            // An etcd that updated its peer URLs cleared the learner flag. Promotion requires the flag, so set it again.
            : [Change(ConfChangeType.UpdateMember, self with { IsLearner = true, Name = "", ClientUrls = [] }), promotion];
    }

    private static ConfChange Change(ConfChangeType type, MemberRecord member) =>
        new() { Type = type, Member = member.Id, Context = MemberJson.WriteContext(member) };
}
