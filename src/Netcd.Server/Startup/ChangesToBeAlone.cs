using System.Collections.Immutable;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Server.Membership;

namespace Netcd.Server.Startup;

/// <summary>
/// The changes that leave one member in a cluster. Each of them must fit the membership that the one before it made, for
/// this member and for an etcd that opens the directory later: what does not fit is passed over.
/// </summary>
internal static class ChangesToBeAlone
{
    private static readonly ImmutableArray<string> DefaultPeerUrls34 = ["http://localhost:2380"];
    private static readonly ImmutableArray<string> DefaultPeerUrls23 = ["http://localhost:7001", "http://localhost:2380"];

    /// <exception cref="MemberStartException">The member was removed, and no member can come back.</exception>
    public static IEnumerable<ConfChange> Of(
        MemberOptions options, Dialect dialect, MemberId self, RecoveredMembership recovered)
    {
        var (view, configuration) = recovered;
        if (view.Removed.Contains(self))
        {
            throw new MemberStartException(
                $"member {self} was removed from its cluster, and the ID of a removed member never comes back; nothing was "
                + $"changed. To go on with its keys, run \"etcdctl backup --data-dir {options.DataDirectory} --backup-dir "
                + "<new directory>\" with ETCDCTL_API=2, which gives them to a new member, and start that with "
                + "--force-new-cluster.");
        }

        var removals = configuration.Voters.Union(configuration.Learners).Union(view.Members.Keys).Remove(self).Select(
            member => new ConfChange { Type = ConfChangeType.RemoveMember, Member = member });
        if (configuration.IsVoter(self))
        {
            return removals;
        }

        // First, for etcd 3.4 has to have a voter at any time.
        return configuration.Contains(self)
            ? [.. Promotion(view.Members[self]), .. removals]
            : Addition(options.AdvertisePeerUrls ?? (dialect == Dialect.Etcd34 ? DefaultPeerUrls34 : DefaultPeerUrls23));

        IEnumerable<ConfChange> Addition(ImmutableArray<string> peerUrls)
        {
            var member = new MemberRecord { Id = self, PeerUrls = peerUrls };
            return MembershipRules.IsPeerUrlTaken(view, member)

                // A backup that takes the place of the member it was made of: that has the URL until it is removed.
                ? [Change(ConfChangeType.AddMember, member with { PeerUrls = [] }), .. removals, Change(ConfChangeType.UpdateMember, member)]
                : [Change(ConfChangeType.AddMember, member), .. removals];
        }
    }

    /// <summary>A learner alone could never elect anybody.</summary>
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

            // An etcd that moved it took the mark away, without which it cannot be promoted.
            : [Change(ConfChangeType.UpdateMember, self with { IsLearner = true, Name = "", ClientUrls = [] }), promotion];
    }

    private static ConfChange Change(ConfChangeType type, MemberRecord member) =>
        new() { Type = type, Member = member.Id, Context = MemberJson.WriteContext(member) };
}
