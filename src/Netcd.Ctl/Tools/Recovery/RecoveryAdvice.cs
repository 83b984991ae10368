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
        "With authentication on, --rejoin needs --rejoin-login-file, or root's --client-cert-file and --client-key-file. It keeps the "
        + "old data aside.\nA member with --config-file ignores flags: put them into that file, as in \"force-new-cluster: true\". "
        + "There, client-cert-file and client-key-file go under client-transport-security.";

    public string Summary => plan.Verdict switch
    {
        RecoveryVerdict.Start => Others.All(static other => other.Comparison.IsChecked)
            ? "A quorum is intact, and has all that these copies have committed."
            : "A quorum is intact, and no copy has committed further.",
        RecoveryVerdict.TryStart => "No quorum is intact, but the members may be able to repair each other.",
        RecoveryVerdict.Rebuild => $"The chosen copy is {Source.Name}.",
        RecoveryVerdict.Choose => $"Each copy may lack committed writes that another one has. The copy that loses least is {Source.Name}.",
        RecoveryVerdict.Fork => "The copies have forked: they have committed different writes, and only one side can go on.",
        _ => throw new UnreachableException($"{plan.Verdict} has no summary."),
    };

    /// <summary>What follows the steps, or stands in their place; null if nothing does.</summary>
    public string? Notes => plan.Verdict switch
    {
        RecoveryVerdict.Choose => $"To get the steps, run this command again with {From(Source)}",
        RecoveryVerdict.Fork => $"{Source.Name} loses the fewest entries, but only you know which writes matter more. To get the steps, "
            + $"run this command again with {From(Source)} or with the name of a copy of the other side.",
        RecoveryVerdict.Rebuild when Source.Member != "" => FlagNotes,
        _ => null,
    };

    private SurvivingCopy Source => plan.Source;

    private IEnumerable<(SurvivingCopy Copy, CopyComparison Comparison)> Others =>
        from other in plan.Copies where !ReferenceEquals(other, Source) select (other, CopyComparison.Of(Source, other));

    private IEnumerable<CopyMember> Voters => plan.Members.Where(static member => !member.IsStandby);

    public IEnumerable<string> ListLosses()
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
                select $"up to {CopyComparison.Of(pair.other, pair.one).Missing} entries of {pair.one.Name}, or up to {comparison.Missing} "
                    + $"of {pair.other.Name}: they agree up to entry {comparison.Common}",
            _ =>
            [
                .. Source.Losses,
                .. from other in Others
                   where other.Comparison.Missing > 0
                   select $"{other.Copy.Name} has {other.Comparison.Missing} committed entries that {Source.Name} may lack, in whole or in "
                       + $"part. To go on from that copy instead, add {From(other.Copy)}",
                .. uncompared,
                .. from member in plan.Members
                   where plan.Copies.All(copy => copy.Member != member.Id)
                   select $"{member.Name} may have newer writes: no copy that was given says that it is that member",
                "the last writes, if every disk that has confirmed them is lost or has dropped them. Restart the clients that cache keys",
            ],
        };
    }

    public IEnumerable<string> ListSteps() => plan.Verdict switch
    {
        RecoveryVerdict.Start =>
        [
            .. ListCopySteps(),
            "Start all members with their usual flags. The damaged ones repair themselves. Remove one that is lost for good.",
        ],
        RecoveryVerdict.TryStart =>
        [
            .. ListCopySteps(),
            "Start all members with their usual flags.",
            $"If they still wait for each other after some minutes, stop them, and run this command again with {From(Source)}",
        ],
        RecoveryVerdict.Rebuild => ListRebuildSteps(),
        _ => [],
    };

    private static string From(SurvivingCopy copy) => $"--from {DamageAdvice.Quote(copy.Name)}";

    private static string Rejoin(CopyMember member, string url) => $"Start {member.Name} with its usual flags and: --rejoin {url}";

    /// <summary>A leader's snapshot overwrites a member that is behind. A repair of the whole log sets the files aside by itself.</summary>
    private IEnumerable<string> ListCopySteps() =>
        from other in Others
        where !other.Comparison.IsChecked && other.Copy.HasLogEnd
        let copy = other.Copy
        select $"Keep a copy of {copy.DataDirectory}{(copy.WalDirectory is { } wal ? $" and {wal}" : "")} of {copy.Name}: a start may "
            + "overwrite writes that only it has.";

    private IEnumerable<string> ListRebuildSteps()
    {
        yield return "Stop all members. If any has taken writes meanwhile, run this command again.";
        if (isEncrypted)
        {
            yield return "Make sure that each member's usual flags have --backup-key-file. The one that starts first needs it above all.";
        }

        var first = plan.Members.FirstOrDefault(member => member.Id == Source.Member) ?? Voters.FirstOrDefault();
        var url = first?.ClientUrls is [var known, ..] ? known : "ITS-CLIENT-URL";
        foreach (var step in Source.Member == "" ? ListRestoreSteps() : ListForceSteps(url))
        {
            yield return step;
        }

        // --rejoin alone would add a voter.
        var standbys = plan.Members.Where(member => member.IsStandby && member != first).ToList();
        foreach (var standby in standbys)
        {
            yield return $"When the voters are healthy, and {first?.Name} has --standby-learners, run: netcdctl --endpoints {url} "
                + $"member add {DamageAdvice.Quote(standby.Name)} --learner --peer-urls {string.Join(',', standby.PeerUrls)}";
            yield return Rejoin(standby, url);
        }

        if (standbys.Count > 0 || (Source.Member != "" && plan.Members.Count > 1))
        {
            yield return "When all are healthy, take --rejoin out of their flags or files: it excludes a later --force-new-cluster.";
        }
    }

    private IEnumerable<string> ListRestoreSteps()
    {
        var pairs = string.Join(',', Voters.SelectMany(static member => member.PeerUrls.Select(url => $"{member.Name}={url}")));
        var cluster = pairs is "" ? "NAME=PEER-URL,..." : DamageAdvice.Quote(pairs);
        return Source.LoneBackend is { } db
            ?
            [
                $"On each voter's machine, with a copy of this db, run: ETCDCTL_API=3 netcdctl snapshot restore {DamageAdvice.Quote(db)} "
                    + $"--skip-hash-check --initial-cluster {cluster} --name NAME --initial-advertise-peer-urls PEER-URL --data-dir NEW",
                "Move each voter's data directory and its log away, put NEW in their place, and start it with its usual flags.",
            ]
            :
            [
                $"Run this, and do what it says: netcdctl restore {backupFlags} --history {Source.Timelines[0]} --initial-cluster "
                    + $"{cluster} --output-dir recovered",
            ];
    }

    private IEnumerable<string> ListForceSteps(string url)
    {
        // --force-new-cluster alone would drop the entries after the commit index, which the leader may have acknowledged.
        if (Source.IsDamaged || Source.HasUncommittedEntries)
        {
            var salvage = DamageAdvice.SalvageCommand(Source.DataDirectory!, Source.WalDirectory); // Only the backup has none.
            yield return $"For {Source.Name}, run: {salvage} --without-peers";
        }

        yield return $"Start {Source.Name} with its usual flags and: --force-new-cluster";
        yield return $"Once {Source.Name} is healthy, restart it without that flag.";
        foreach (var other in Voters.Where(member => member.Id != Source.Member))
        {
            yield return Rejoin(other, url);
        }
    }
}
