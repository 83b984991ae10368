using Netcd.Raft;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>How a stopped cluster goes on.</summary>
internal enum RecoveryVerdict
{
    /// <summary>A quorum is intact, and cannot elect a leader that lacks a committed entry.</summary>
    Start,

    /// <summary>The same holds once the members have repaired each other, which they may.</summary>
    TryStart,

    /// <summary>From the source, which lacks nothing that another copy has committed, or which the operator has chosen.</summary>
    Rebuild,

    /// <summary>Each copy may lack something that another one has committed, so the operator must choose.</summary>
    Choose,

    /// <summary>Two copies have committed different entries, so the operator must choose a side.</summary>
    Fork,
}

/// <summary>Decides how a stopped cluster goes on, and from which copy. It reads nothing.</summary>
/// <param name="Verdict">How.</param>
/// <param name="Source">The copy that the operator has chosen, or else the one that loses least.</param>
/// <param name="Copies">All copies.</param>
/// <param name="Members">The cluster's members, as far as a copy lists them.</param>
internal sealed record RecoveryPlan(
    RecoveryVerdict Verdict, SurvivingCopy Source, IReadOnlyList<SurvivingCopy> Copies, IReadOnlyList<CopyMember> Members)
{
    /// <param name="copies">At least one, all of one cluster.</param>
    /// <param name="wanted">The copy that the operator has chosen, or null.</param>
    public static RecoveryPlan Of(IReadOnlyList<SurvivingCopy> copies, SurvivingCopy? wanted)
    {
        List<SurvivingCopy> ranked =
        [
            .. copies.OrderBy(static copy => copy.LosesState)
                .ThenBy(copy => copies.Max(other => CopyComparison.Of(copy, other).Missing) + copy.LostValues)
                .ThenBy(static copy => copy.LoneBackend is not null)
                .ThenByDescending(static copy => copy.Last.Term) // Raft §5.4.1. A lost leader may have acknowledged uncommitted entries.
                .ThenByDescending(static copy => copy.Last.Index)
                .ThenBy(static copy => copy.DroppedEntries)
                .ThenBy(static copy => copy.IsDamaged)
                .ThenBy(static copy => copy.IsBackup)
                .ThenBy(static copy => copy.Members.Any(member => member.Id == copy.Member && !member.IsVoter)),
        ];
        var source = wanted ?? ranked[0];
        var members = ranked.Prepend(source).FirstOrDefault(static copy => copy.Members.Count > 0)?.Members ?? [];
        var voters = ranked.FindAll(copy => members.Any(member => member.IsVoter && member.Id == copy.Member));
        var intact = voters.FindAll(static copy => !copy.IsDamaged);
        var quorum = Majority.Of(members.Count(static member => member.IsVoter));
        var losesWrites = copies.Any(other => Lacks(source, other)) || (copies.Count > 1 && (source.LosesState || source.LostValues > 0));
        var verdict = wanted is not null ? RecoveryVerdict.Rebuild
            : copies.Any(copy => copies.Any(other => CopyComparison.Of(copy, other).IsFork)) ? RecoveryVerdict.Fork
            : ElectSafely(intact) ? RecoveryVerdict.Start
            : ElectSafely(voters.FindAll(static copy => copy.HasLogEnd)) && (losesWrites || intact.Count > 0) ? RecoveryVerdict.TryStart
            : losesWrites ? RecoveryVerdict.Choose
            : RecoveryVerdict.Rebuild;
        return new RecoveryPlan(verdict, verdict == RecoveryVerdict.Start ? intact[0] : source, copies, members);

        bool ElectSafely(List<SurvivingCopy> voting) => voting.Count >= quorum
            && copies.All(other => voting.Count(copy => Lacks(copy, other)) < quorum && voting.Exists(copy => !Lacks(copy, other)));

        static bool Lacks(SurvivingCopy copy, SurvivingCopy other) => CopyComparison.Of(copy, other).Missing > 0;
    }
}
