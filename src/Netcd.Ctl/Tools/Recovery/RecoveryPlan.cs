using Netcd.Raft;
using Netcd.Server.Repair;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Chooses the copy from which a stopped cluster goes on, and words what that costs and takes. It reads nothing.</summary>
/// <param name="copies">At least one, all of one cluster.</param>
/// <param name="wanted">The copy that the operator has chosen, or null.</param>
internal sealed class RecoveryPlan(IReadOnlyList<SurvivingCopy> copies, SurvivingCopy? wanted)
{
    /// <summary>A loss in <c>db</c> may be of any age, so it weighs more than the last entries.</summary>
    public SurvivingCopy Source { get; } = wanted ?? copies
        .OrderBy(static copy => copy.LosesState)
        .ThenBy(copy => copies.Any(copy.Contradicts))
        .ThenByDescending(static copy => copy.Last.Index - copy.DroppedEntries)
        .ThenByDescending(static copy => copy.Last.Term)
        .ThenBy(static copy => copy.IsDamaged)
        .ThenBy(static copy => copy.IsBackup)
        .First();

    /// <summary>Whether the intact voters are a quorum, and cannot elect a leader that lacks a committed entry.</summary>
    public bool NeedsOnlyStart
    {
        get
        {
            var voters = Members.Where(static member => member.IsVoter).Select(static member => member.Id).ToList();
            var intact = copies.Where(copy => !copy.IsDamaged && voters.Contains(copy.Member)).ToList();
            var quorum = Majority.Of(voters.Count);
            return wanted is null && intact.Count >= quorum && copies.All(other => intact.Count(copy => copy.Lacks(other)) < quorum);
        }
    }

    private IReadOnlyList<CopyMember> Members =>
        (Source.IsBackup ? copies.Where(static copy => !copy.IsBackup).MaxBy(static copy => copy.Commit) : Source)?.Members ?? [];

    public IEnumerable<string> ListLosses() =>
    [
        .. Source.Losses,
        .. from other in copies
           where other != Source && Source.Lacks(other)
           select $"{other.Name} has committed entries up to {other.Commit} that {Source.Name} lacks. To go on from that copy instead, "
               + $"add --from {DamageAdvice.Quote(other.Name)}",
        .. from member in Members
           where copies.All(copy => copy.Member != member.Id)
           select $"{member.Name} may have newer writes: no usable copy of it was given",
        "the last writes, if every disk that has confirmed them is lost or has dropped them. Restart the clients that cache keys",
    ];

    /// <param name="backupFlags">The flags that name the backup.</param>
    public IEnumerable<string> ListSteps(string backupFlags)
    {
        if (NeedsOnlyStart)
        {
            yield return "Start all members with their usual flags. The damaged ones repair themselves. Remove one that is lost for good.";
            yield break;
        }

        yield return "Stop all members. If any has taken writes meanwhile, run this command again.";
        if (Source.IsBackup)
        {
            var cluster = string.Join(',', Members.SelectMany(static member => member.PeerUrls.Select(url => $"{member.Name}={url}")));
            yield return $"Run this, and do what it says: netcdctl restore {backupFlags} --history {Source.Histories[0]} --initial-cluster "
                + $"{(cluster is "" ? "NAME=PEER-URL,..." : DamageAdvice.Quote(cluster))} --output-dir recovered";
            yield break;
        }

        // --force-new-cluster alone would drop the entries after the commit index, which the leader may have acknowledged.
        if (Source.IsDamaged || Source.Commit < Source.Last.Index)
        {
            var salvage = DamageAdvice.SalvageCommand(Source.DataDirectory!, Source.WalDirectory); // Only the backup has none.
            yield return $"For {Source.Name}, run: {salvage} --without-peers";
        }

        yield return $"Start {Source.Name} with its usual flags and: --force-new-cluster";
        yield return $"Once {Source.Name} is healthy, restart it without that flag.";
        var url = Members.First(member => member.Id == Source.Member).ClientUrls is [var first, ..] ? first : "ITS-CLIENT-URL";
        foreach (var other in Members.Where(member => member.Id != Source.Member))
        {
            yield return $"Start {other.Name} with its usual flags and: --rejoin {url}";
        }
    }
}
