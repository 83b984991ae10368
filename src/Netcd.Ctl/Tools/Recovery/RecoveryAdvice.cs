using System.Diagnostics;
using Netcd.Server.Repair;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Words a plan: what it costs, and what it takes.</summary>
/// <param name="plan">The plan.</param>
/// <param name="backupFlags">The flags that name the backup.</param>
/// <param name="isEncrypted">Whether the backup has a key.</param>
internal sealed class RecoveryAdvice(RecoveryPlan plan, string backupFlags, bool isEncrypted)
{
    private const string FlagNotes =
        "--rejoin exits if it has waited two minutes for the others. The unit, or you, can start it again at any time.\n"
        + "With authentication on, --rejoin needs --rejoin-login-file, or root's --client-cert-file and --client-key-file.\n"
        + "A member with --config-file ignores flags: put them into that file, as in \"rejoin: URL\". "
        + "There, client-cert-file and client-key-file go under client-transport-security.";

    public string Summary => plan.Verdict switch
    {
        RecoveryVerdict.Start => Others.All(static other => other.Comparison.IsChecked)
            ? "A quorum is intact, and has all that these copies have committed."
            : "A quorum is intact, and no copy has committed further.",
        RecoveryVerdict.TryStart => "No quorum is intact, but the members may be able to repair each other.",
        RecoveryVerdict.Rebuild => $"The chosen copy is {Source.Name}.",
        RecoveryVerdict.Choose when plan.WithoutWalDirectory.FirstOrDefault() is { } copy =>
            $"{copy.Name} has no folder for its log. If the member has a --wal-dir, give that here too. If not, you must choose."
                + (MayBackupBeNewer ? " The backup may have newer writes too." : ""),
        RecoveryVerdict.Choose when MayBackupBeNewer =>
            $"The backup may have writes that {Source.Name} lacks, so you must choose.",
        RecoveryVerdict.Choose => $"Each copy may lack committed writes that another one has. The copy that loses least is {Source.Name}.",
        RecoveryVerdict.Fork => "The copies have forked: they have committed different writes, and only one side can go on.",
        _ => throw new UnreachableException($"{plan.Verdict} has no summary."),
    };

    private bool MayBackupBeNewer => plan.Backup.Rivals.Count > 0 || plan.Backup.IsOwnUnread || plan.NewerStandalone.Any();

    /// <summary>What follows the steps, or stands in their place; null if nothing does.</summary>
    public string? Notes => ReplacementNote is { } note ? $"{VerdictNotes}\n{note}".TrimStart('\n') : VerdictNotes;

    private string? VerdictNotes => plan.Verdict switch
    {
        _ when plan.HasSides => string.Join('\n', ListSides()),
        RecoveryVerdict.Choose => $"To get the steps, run this command again with {From(plan.Proposed)}",
        RecoveryVerdict.Rebuild => PodNote ?? GoneNote,
        _ when ArePods => "Pods with --statefulset need no --rejoin: an empty one joins by itself.",
        _ => plan.Rejoining.Any() ? $"{GoneNote}\n{FlagNotes}"
            : "If a member then refuses its files, or their keys differ, run this command again with --from and another copy's name.",
    };

    private SurvivingCopy Source => plan.Source;

    /// <summary>Whether the members have the names and URLs of a StatefulSet's pods.</summary>
    private bool ArePods => plan.Members.Count > 0 && plan.Members.All(static member => member.PeerUrls.Any(url =>
        url.Contains($"://{member.Name}.", StringComparison.Ordinal) && url.Contains(".svc", StringComparison.Ordinal)));

    private string? PodNote => !ArePods || Source.IsDamaged || Source.IsStandalone || plan.Gone.Contains(Source.Name) ? null
        : Source.IsBackup ? "The chart's pods can restore the backup by themselves: see \"Restore\" in docs/helm.md."
        : $"With the chart, and no quorum among its pods, this is enough: set survivor={Source.Name}, which may stay, and delete that pod.";

    private string? GoneNote => plan.Missing.Select(static member => member.Name).Except(plan.Gone).ToList() is [_, ..] names
        ? $"These steps need the machines of {string.Join(", ", names)}. For those that are gone, run this command again with --without "
            + DamageAdvice.Quote(string.Join(',', plan.Gone.Concat(names)))
        : null;

    /// <summary>With the flags of the lost member, a replacement would wait, or even bootstrap an empty cluster.</summary>
    private string? ReplacementNote => plan.Gone is [] || plan.NeedsChoice || ArePods ? null
        : $"If you replace {string.Join(", ", plan.Gone)} later, give each replacement this flag before its machine boots: --rejoin "
            + (plan.NewMembers.Where(static member => !member.IsStandby).SelectMany(static member => member.ClientUrls).FirstOrDefault()
                ?? "CLIENT-URL");

    /// <summary>Terms and indexes say nothing across timelines.</summary>
    private bool IsFromOtherTimeline => !plan.Copies.Contains(Source);

    private IEnumerable<(SurvivingCopy Copy, CopyComparison Comparison)> Others =>
        from other in plan.Copies
        where !IsFromOtherTimeline && !ReferenceEquals(other, Source)
        select (other, CopyComparison.Of(Source, other));

    public static string DescribeContents(SurvivingCopy copy) => copy.Contents?.ToString() ?? "keys that could not be counted";

    public IEnumerable<string> ListLosses() =>
    [
        .. from rival in plan.Backup.Rivals
           where rival != Source.Name
           select $"the writes that only timeline {rival} has. To continue from that timeline instead, add --from {rival}",
        .. from unread in plan.Backup.Unread select $"what could not be read of {unread}",
        .. from copy in plan.NewerStandalone select $"the writes that only {copy.Name} has",
        .. from copy in plan.Copies
           where IsFromOtherTimeline
           select $"the writes of {copy.Name} that {(Source.IsBackup ? "history " : "")}{Source.Name} lacks",
        .. from copy in plan.LeftBehind
           select $"all writes of {copy.Name}, or all writes of the members that have bootstrapped the cluster again without it",
        .. ListLossesOfCopies(),
    ];

    private IEnumerable<string> ListLossesOfCopies()
    {
        List<string> uncompared =
        [
            .. from other in Others
               where !other.Comparison.IsChecked
               let range = other.Comparison.Common == 0 ? "" : $" after entry {other.Comparison.Common}"
               select $"{other.Copy.Name} cannot be compared with {Source.Name}{range}, and may have other writes after a rollback",
        ];
        return plan.Verdict switch
        {
            RecoveryVerdict.Start or RecoveryVerdict.TryStart => uncompared,
            RecoveryVerdict.Fork =>
                from pair in plan.Copies.SelectMany((copy, position) => plan.Copies.Skip(position + 1), static (one, other) => (one, other))
                let comparison = CopyComparison.Of(pair.one, pair.other)
                where comparison.IsFork
                select DescribeFork(pair.one, pair.other, comparison),
            _ =>
            [
                .. Source.Losses,
                .. from other in Others
                   where other.Comparison.Missing > 0
                   select $"{other.Copy.Name} has {other.Comparison.Missing} committed entries that {Source.Name} may lack, in whole or in "
                       + $"part. To continue from that copy instead, add {From(other.Copy)}",
                .. uncompared,
                .. from member in plan.Missing
                   select $"{member.Name} may have newer writes: no copy that was given says that it is that member",
                "the last writes, if every disk that has confirmed them is lost or has dropped them. Restart the clients that cache keys",
            ],
        };
    }

    public IEnumerable<string> ListSteps() => plan.Verdict switch
    {
        RecoveryVerdict.Start => ListStartSteps(),
        RecoveryVerdict.TryStart =>
        [
            .. ListStartSteps(),
            $"If they still wait for each other after some minutes, stop them, and run this command again with {From(Source)}",
        ],
        RecoveryVerdict.Rebuild => ListRebuildSteps(),
        _ => [],
    };

    private static string DescribeFork(SurvivingCopy one, SurvivingCopy other, CopyComparison comparison) =>
        one.IsOfOtherCluster(other) ? $"all writes of {one.Name} (cluster {one.Cluster}), or of {other.Name} (cluster {other.Cluster})"
        : one.ConflictsWith(other) ? $"all writes of {one.Name} (history {one.History}), or of {other.Name} (history {other.History})"
        : $"up to {CopyComparison.Of(other, one).Missing} entries of {one.Name}, or up to {comparison.Missing} of {other.Name}: they agree "
            + $"up to entry {comparison.Common}";

    /// <summary>The last line names no copy, since an operator in a hurry follows it.</summary>
    private IEnumerable<string> ListSides()
    {
        var width = plan.Choices.Max(static copy => From(copy).Length);
        return
        [
            "Only you know which writes matter. Each choice keeps only what its copy has:",
            .. from copy in plan.Choices select $"  {From(copy).PadRight(width)}  {DescribeContents(copy)}",
            "To get the steps, run this command again with one of these.",
        ];
    }

    private static string From(SurvivingCopy copy) => $"--from {DamageAdvice.Quote(copy.Name)}";

    /// <summary>A leader's snapshot overwrites a member that is behind. A repair of the whole log sets the files aside by itself.</summary>
    private IEnumerable<string> ListCopySteps() =>
        from other in Others
        where !other.Comparison.IsChecked && other.Copy.HasLogEnd
        let copy = other.Copy
        select $"Keep a copy of {copy.DataDirectory}{(copy.WalDirectory is { } wal ? $" and {wal}" : "")} of {copy.Name}: a start may "
            + "overwrite writes that only it has.";

    private IEnumerable<string> ListStartSteps()
    {
        var url = plan.Contact?.ClientUrls[0] ?? "CLIENT-URL";
        return
        [
            .. ListCopySteps(),
            .. from member in plan.Rejoining select $"Add this to the usual flags of {member.Name}, where it may stay: --rejoin {url}",
            "Start all members with their usual flags. Any order will do, and the damaged ones repair themselves.",
            .. from member in plan.Members
               where plan.Gone.Contains(member.Name)
               select $"For {member.Name}, run: ETCDCTL_API=3 netcdctl --endpoints {url} member remove {member.Id}",
        ];
    }

    private IEnumerable<string> ListRebuildSteps()
    {
        yield return "Stop all members. If any has taken writes meanwhile, run this command again.";
        if (isEncrypted)
        {
            yield return "Make sure that each member's usual flags have --backup-key-file.";
        }

        var members = plan.NewMembers;
        var pairs = string.Join(',', members.SelectMany(static member => member.PeerUrls.Select(url => $"{member.Name}={url}")));
        var cluster = $"--initial-cluster {(pairs is "" ? "NAME=PEER-URL,..." : DamageAdvice.Quote(pairs))}";
        if (Source is { IsDamaged: true, LoneBackend: null, DataDirectory: { } damaged })
        {
            yield return $"For {Source.Name}, run: {DamageAdvice.SalvageCommand(damaged, Source.WalDirectory)} --without-peers";
        }

        var standbys = string.Join(',', members.Where(static member => member.IsStandby).Select(static member => member.Name));
        yield return $"For {Source.Name}, run: netcdctl restore {DescribeSource()} {cluster}{Flag("standby", standbys)} "
            + "--output-dir recovered --recovery";
        yield return "Move each member's data directory away, and put recovered/NAME in its place, with the same owner. "
            + "With a --wal-dir, do the same for that and the new member/wal.";
        yield return "Start all members with their usual flags. Any order will do.";
    }

    private string DescribeSource()
    {
        var isEtcd23 = plan.Copies.Append(Source).Any(static copy => copy.IsEtcd23);
        var dialect = isEtcd23 ? " --dialect 2.3" : "";
        var bump = isEtcd23 ? dialect : $" --bump-revision {plan.Backup.Bump} --mark-compacted";
        return Source.LoneBackend is { } db ? $"--snapshot {DamageAdvice.Quote(db)}{bump}"
            : Source.DataDirectory is { } path ? $"--data-dir {DamageAdvice.Quote(path)}{Flag("wal-dir", Source.WalDirectory)}{bump}"
            : $"{backupFlags} --history {Source.Timelines[0]}{Flag("at", Source.EndsBeforeDamageAt)}{dialect}";
    }

    private static string Flag(string name, string? value) => string.IsNullOrEmpty(value) ? "" : $" --{name} {DamageAdvice.Quote(value)}";
}
