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

    /// <summary>Each copy may lack something that another one or the backup has, so the operator must choose.</summary>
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
    public SurvivingBackup Backup { get; init; } = SurvivingBackup.None;

    /// <summary>The snapshot files and backup directories, newest first. They are not among the <see cref="Copies"/>.</summary>
    public IReadOnlyList<SurvivingCopy> Standalone { get; init; } = [];

    /// <summary>Those of them that may have writes which the source lacks.</summary>
    public IEnumerable<SurvivingCopy> NewerStandalone => Standalone.Where(copy => !ReferenceEquals(copy, Source)
        && (copy.Contents is not { } saved || Source.Contents is not { } own || saved.Revision > own.Revision
            || (saved.V2Keys > 0 && (own.V2Keys == 0 || (MaySourceBeStale && saved.Revision == own.Revision)))));

    /// <summary>Without a quorum, equal revisions do not say which copy has the newer v2 keys.</summary>
    private bool MaySourceBeStale => Source.IsStandalone || Verdict is RecoveryVerdict.Rebuild or RecoveryVerdict.Choose;

    /// <summary>All that the operator may want to choose.</summary>
    public IEnumerable<SurvivingCopy> Choices =>
        [.. Copies, .. Standalone, .. Backup.Others.Where(timeline => Backup.Rivals.Contains(timeline.Name))];

    public bool NeedsChoice => Verdict is RecoveryVerdict.Choose or RecoveryVerdict.Fork;

    /// <summary>Whether the choices may be of different histories, so that no count of entries shows which loses least.</summary>
    public bool HasSides => Verdict == RecoveryVerdict.Fork
        || (Verdict == RecoveryVerdict.Choose && Choices.Count() > 1 && (Backup.Rivals.Count > 0 || NewerStandalone.Any()));

    /// <summary>The copy that seems to lose least. It is empty only if all are. Among sides, only the JSON output names it.</summary>
    public SurvivingCopy Proposed
    {
        get
        {
            var newest = NewerStandalone.FirstOrDefault(copy => copy.Contents?.Revision > Source.Contents?.Revision) ?? Source;
            var hasRival = Backup.Rivals.Count > 0 || LeftBehind.Any() || Copies.Any(copy =>
                newest.ConflictsWith(copy) || (copy.LoneBackend is not null && copy.Contents?.Revision > newest.Contents?.Revision));
            return !NeedsChoice ? Source
                : SizeOf(newest) > 0 && !hasRival ? newest
                : Choices.Prepend(newest).OrderByDescending(SizeOf).First();

            // A copy that could not be counted may have something.
            static long SizeOf(SurvivingCopy copy) => copy.Contents is { } data ? data.V3Keys + data.V2Keys + data.Users : 1;
        }
    }

    /// <summary>The copies whose log may be intact in a folder that the operator has not named.</summary>
    public IEnumerable<SurvivingCopy> WithoutWalDirectory => Copies.Where(static copy => copy.MayHaveLogElsewhere);

    /// <summary>The names of the members that the operator has given up.</summary>
    public IReadOnlyList<string> Gone { get; init; } = [];

    /// <summary>The members of which no copy was given.</summary>
    public IEnumerable<CopyMember> Missing => Members.Where(member => Copies.All(copy => copy.Member != member.Id));

    /// <summary>Those that must start with <c>--rejoin</c>. A rebuild gives them data instead.</summary>
    public IEnumerable<CopyMember> Rejoining => Missing.Where(member => Verdict != RecoveryVerdict.Rebuild && !Gone.Contains(member.Name));

    /// <summary>The voter through which they rejoin.</summary>
    public CopyMember? Contact => Members.Except(Missing)
        .FirstOrDefault(member => member is { IsVoter: true, ClientUrls: [_, ..] } && !Gone.Contains(member.Name));

    /// <summary>The copies whose peers have since bootstrapped the cluster again, even if they have no history IDs.</summary>
    /// <remarks>In one history, that a member has run is in the logs of a majority, and in each that has committed further.</remarks>
    public IEnumerable<SurvivingCopy> LeftBehind =>
        from copy in Copies
        where copy.HasSeenRun(copy) == true
        let unaware = Copies.Where(other => !other.IsDamaged && other.HasSeenRun(other) == true && other.HasSeenRun(copy) == false).ToList()
        where unaware.Exists(other => unaware.Count >= Majority.Of(other.Members.Count) || other.Commit >= copy.Last.Index)
        select copy;

    /// <summary>The members after a rebuild. A learner that never came is left out, and standbys vote if nobody else is left.</summary>
    public IReadOnlyList<CopyMember> NewMembers
    {
        get
        {
            var left = Members.Where(member => !Gone.Contains(member.Name))
                .Where(member => member.IsVoter || member.IsStandby || !Missing.Contains(member)).ToList();
            var hasVoter = left.Exists(static member => !member.IsStandby);
            return left.ConvertAll(member => member with
            {
                // --initial-cluster merges members of one name.
                Name = left.Count(other => other.Name == member.Name) > 1 ? $"{member.Name}-{member.Id}" : member.Name,
                IsStandby = hasVoter && member.IsStandby,
            });
        }
    }

    /// <summary>Adds the backup to the members' copies. Only a person can give up what cannot be compared with them.</summary>
    public static RecoveryPlan Of(
        IReadOnlyList<SurvivingCopy> ofMembers, SurvivingBackup backup, SurvivingCopy? wanted, IReadOnlyList<string> gone)
    {
        List<SurvivingCopy> standalone =
        [
            .. ofMembers.Where(static copy => copy.IsStandalone)
                .OrderByDescending(static copy => copy.Contents?.Revision).ThenByDescending(static copy => copy.Contents?.V2Keys),
        ];
        List<SurvivingCopy> copies = [.. ofMembers.Where(static copy => !copy.IsStandalone).Append(backup.Own).OfType<SurvivingCopy>()];
        var latest = copies.Count > 0 ? null : backup.Others.MaxBy(static timeline => timeline.End?.TimeMs) ?? standalone.FirstOrDefault();
        var plan = Compare(copies, wanted ?? latest, gone) with { Backup = backup, Standalone = standalone };
        var mustAsk = wanted is null && plan.Verdict != RecoveryVerdict.Fork
            && (latest is { IsBackup: true } || backup.Rivals.Count > 0 || plan.NewerStandalone.Any()
                || ((backup.IsOwnUnread || plan.WithoutWalDirectory.Any()) && plan.Verdict == RecoveryVerdict.Rebuild));
        return mustAsk ? plan with { Verdict = RecoveryVerdict.Choose } : plan;
    }

    /// <param name="copies">At least one.</param>
    /// <param name="wanted">The copy that the operator has chosen, or null.</param>
    public static RecoveryPlan Of(IReadOnlyList<SurvivingCopy> copies, SurvivingCopy? wanted) => Compare(copies, wanted, gone: []);

    /// <summary>The copy of a member that is gone has no vote, but its writes count.</summary>
    private static RecoveryPlan Compare(IReadOnlyList<SurvivingCopy> copies, SurvivingCopy? wanted, IReadOnlyList<string> gone)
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
        var members = ranked.OrderBy(source.IsOfOtherCluster).Prepend(source)
            .FirstOrDefault(static copy => copy.Members.Count > 0)?.Members ?? [];

        // A member that was started empty under an ID that has run before does not vote.
        var voters = ranked.FindAll(copy => !copy.Abstains && members.Any(member => member.IsVoter && member.Id == copy.Member
            && !gone.Contains(member.Name) && (copy.Last.Term > 1 || copy.Runs[0].Last > 0 || member.ClientUrls.Count == 0)));
        var intact = voters.FindAll(static copy => !copy.IsDamaged);
        var quorum = Majority.Of(members.Count(static member => member.IsVoter));
        var losesWrites = copies.Any(other => Lacks(source, other)) || (copies.Count > 1 && (source.LosesState || source.LostValues > 0));
        var plan = new RecoveryPlan(RecoveryVerdict.Rebuild, source, copies, members) { Gone = gone };
        var verdict = wanted is not null ? RecoveryVerdict.Rebuild
            : plan.LeftBehind.Any() || copies.Any(copy => copies.Any(other => CopyComparison.Of(copy, other).IsFork)) ? RecoveryVerdict.Fork
            : ElectSafely(intact) ? RecoveryVerdict.Start
            : ElectSafely(voters.FindAll(static copy => copy.HasLogEnd)) && (losesWrites || intact.Count > 0) ? RecoveryVerdict.TryStart
            : losesWrites ? RecoveryVerdict.Choose
            : RecoveryVerdict.Rebuild;
        return plan with { Verdict = verdict, Source = verdict == RecoveryVerdict.Start ? intact[0] : source };

        bool ElectSafely(List<SurvivingCopy> voting) => voting.Count >= quorum
            && copies.All(other => voting.Count(copy => Lacks(copy, other)) < quorum && voting.Exists(copy => !Lacks(copy, other)));

        static bool Lacks(SurvivingCopy copy, SurvivingCopy other) => CopyComparison.Of(copy, other).Missing > 0;
    }
}
