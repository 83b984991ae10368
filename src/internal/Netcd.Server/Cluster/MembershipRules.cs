using Netcd.Mvcc.Commands;
using Netcd.Raft.Membership;
using Netcd.Wire;

namespace Netcd.Server.Cluster;

/// <summary>
/// Validates and applies configuration changes. These are pure functions, so all members agree: etcd validates a change when it is
/// applied, not when it is proposed.
/// </summary>
internal static class MembershipRules
{
    /// <summary>Returns Done with the resulting or removed member, or Failed if the change is invalid for this membership.</summary>
    /// <param name="view">The membership before the change.</param>
    /// <param name="change">The change.</param>
    /// <param name="etcd">The release of the etcds that apply the change too; null if there is none.</param>
    /// <param name="learnersMax">How many members may have the learner flag after an addition.</param>
    public static MembershipResult Validate(ClusterView view, ConfChange change, Version? etcd, int learnersMax) =>
        view.Removed.Contains(change.Member)
            ? new MembershipResult.Failed(MembershipFailure.IdRemoved)
            : change.Type switch
            {
                ConfChangeType.AddMember or ConfChangeType.AddLearner => Add(view, change, learnersMax),
                ConfChangeType.UpdateMember => Update(view, change, etcd),
                ConfChangeType.RemoveMember => view.Members.TryGetValue(change.Member, out var known)
                    ? new MembershipResult.Done(known)
                    : new MembershipResult.Failed(MembershipFailure.IdNotFound),
                _ => throw new InvariantViolatedException($"configuration change of type {change.Type}"),
            };

    /// <summary>Returns the membership after a change that <see cref="Validate"/> accepted.</summary>
    public static ClusterView Apply(ClusterView view, ConfChangeType change, MemberRecord member) =>
        change == ConfChangeType.RemoveMember
            ? view with { Members = view.Members.Remove(member.Id), Removed = view.Removed.Add(member.Id) }
            : view with { Members = view.Members.SetItem(member.Id, member) };

    public static bool IsPeerUrlTaken(ClusterView view, MemberRecord member) => view.Members.Values.Any(
        other => other.Id != member.Id && other.PeerUrls.Any(url => member.PeerUrls.Contains(url)));

    private static MembershipResult Add(ClusterView view, ConfChange change, int learnersMax)
    {
        // As in etcd, a Raft learner may lack the flag, and does not count against the limit then.
        var member = MemberJson.Read(change.Context, new MemberRecord { Id = change.Member });
        member = member with { IsLearner = member.IsLearner && change.Type == ConfChangeType.AddLearner };
        var isKnown = view.Members.TryGetValue(change.Member, out var known);
        if (MemberJson.IsPromotion(change.Context))
        {
            return known is { IsLearner: true }
                ? new MembershipResult.Done(known with { IsLearner = false })
                : new MembershipResult.Failed(isKnown ? MembershipFailure.NotLearner : MembershipFailure.IdNotFound);
        }

        if (isKnown)
        {
            return new MembershipResult.Failed(MembershipFailure.IdExists);
        }

        if (IsPeerUrlTaken(view, member))
        {
            return new MembershipResult.Failed(MembershipFailure.PeerUrlExists);
        }

        return member.IsLearner && view.LearnerCount >= learnersMax
            ? new MembershipResult.Failed(MembershipFailure.TooManyLearners)
            : new MembershipResult.Done(member);
    }

    private static MembershipResult Update(ClusterView view, ConfChange change, Version? etcd)
    {
        if (!view.Members.TryGetValue(change.Member, out var known))
        {
            return new MembershipResult.Failed(MembershipFailure.IdNotFound);
        }

        var member = MemberJson.Read(change.Context, new MemberRecord { Id = change.Member });

        // etcd's own updates omit the flag, and whether that clears it decides the next promotion. An update that has the flag is a
        // netcd's, and every netcd has always taken it.
        var isLearner = member.IsLearner || (known.IsLearner && EtcdApplyRules.UpdatesOnlyUrls(etcd));
        return IsPeerUrlTaken(view, member)
            ? new MembershipResult.Failed(MembershipFailure.PeerUrlExists)
            : new MembershipResult.Done(known with { PeerUrls = member.PeerUrls, IsLearner = isLearner });
    }
}
