using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Findings;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>What the object store alone says of a timeline. <c>archive status</c> and <c>doctor</c> judge it.</summary>
/// <param name="Spans">The timeline, oldest first.</param>
/// <param name="Heartbeat">The writer's last.</param>
/// <param name="Verification">The one that decides.</param>
/// <param name="LeftBehind">The timelines with writes that this one lacks.</param>
/// <param name="Now">The reader's time.</param>
internal sealed record BackupState(
    IReadOnlyList<ArchiveSpan> Spans, Heartbeat? Heartbeat, Verification? Verification, IReadOnlyList<string> LeftBehind,
    DateTimeOffset Now)
{
    /// <summary>A text shows so many lost objects. A lifecycle rule may have taken one from each base.</summary>
    public const int LossesShown = 3;

    /// <summary>The kept points, also those of other timelines.</summary>
    public IReadOnlyList<KeptPointState> Kept { get; private init; } = [];

    /// <summary>The other timelines that may be the one that matters, since they have run beside this one.</summary>
    public IReadOnlyList<string> Rivals { get; private init; } = [];

    /// <summary>What the names of the objects say; null unless <see cref="Read"/> has checked them.</summary>
    public TimelineIntegrity? Integrity { get; private init; }

    /// <summary>What the last readings of its bases have found.</summary>
    public IReadOnlyList<string> Damages { get; private init; } = [];

    /// <summary>Its bases and the kept points that have no encryption; null if none has it.</summary>
    public int? ClearBases { get; private init; }

    public ChainName Chain => Spans[^1].Chain;

    /// <summary>The last point, with the time until which the backup is known to be complete.</summary>
    public ArchivePoint End => Spans[^1].VouchedEnd(Heartbeat);

    /// <summary>The first and the last point that restore; null if none does.</summary>
    public (ArchivePoint From, ArchivePoint To)? Restores =>
        Periods is [] ? null : (Periods[0].First, Integrity is { ReachesEnd: true } ? End : Periods[^1].Last);

    public IEnumerable<(ArchivePoint From, ArchivePoint To)> Gaps =>
        Periods.Zip(Periods.Skip(1), static (one, next) => (one.Last, next.First));

    /// <summary>When the users and roles were last known to be the cluster's; null if the agent has not said.</summary>
    public DateTimeOffset? UsersTime => !Spans[^1].IsByAgent ? End.Time
        : Heartbeat is { UsersMs: > 0 and var ms } ? DateTimeOffset.FromUnixTimeMilliseconds(ms)
        : null;

    public bool IsCurrent => Now - End.Time <= Heartbeat.SilenceMax && Spans[^1].Damage is null && Integrity?.ReachesEnd != false;

    public bool IsVerified => Verification is { HasFailed: false } last && Now - last.Time <= Verification.AgeMax;

    private IReadOnlyList<IntactPeriod> Periods => Integrity?.Periods ?? [];

    /// <summary>Reads the timeline that <c>--history</c> names, or else the one that was written last.</summary>
    public static BackupState Read(ArchiveSession session, DateTimeOffset now)
    {
        var all = session.ReadCandidates()
            .Select(spans => new BackupState(spans, Heartbeat.Read(session.Store, spans[^1]), Verification: null, LeftBehind: [], now))
            .ToList();
        var state = all.OrderBy(static one => one.End.TimeMs).Last();
        state = all.Find(one => one == state || (one.IsCurrent && one.End.Time > state.Spans[0].HistoryStart)) ?? state; // Not by turns.
        var timeline = state.Chain.TimelineId;
        var kept = KeptPointState.ReadAll(session);
        var bases = session.AllTimelines.Single(one => one.Key == timeline);
        return state with
        {
            Integrity = TimelineIntegrity.Read(session.Store, state.Spans, CancellationToken.None),
            Damages = [.. bases.Select(new BaseReadings(session.Store).FindFault).OfType<string>().Distinct()],
            ClearBases = !session.Store.HasKey ? null
                : session.Store.ListClearBases(bases).Count + kept.Sum(point => session.Store.ListClearBases([point.Name]).Count),
            Verification = Verification.Decisive(Verification.Read(session.Store, timeline)),
            LeftBehind = new LeftTimelines(session.Store).ListNoted(timeline),
            Kept = kept,
            Rivals = [.. all.Where(state.IsRival).Select(static one => one.Chain.TimelineId)],
        };
    }

    public string AgeOf(DateTimeOffset time) => $"{Durations.Describe(Now - time)} ago";

    public IEnumerable<Finding> FindFaults()
    {
        if (Spans[^1].Damage is { } damage)
        {
            yield return Fault($"The backup's end is damaged: {damage}", "Check the object store.", Alert.NetcdBackupUnverified);
        }
        else if (Integrity is { ReachesEnd: false } lossy)
        {
            yield return Fault(
                $"The latest point does not restore: {string.Join(' ', lossy.Losses.Take(LossesShown))}",
                "A writer that runs saves a new base within minutes. Check what deletes objects there.", Alert.NetcdBackupUnverified);
        }
        else if (!IsCurrent)
        {
            yield return Fault(
                $"The backup is not current: it is complete only until {AgeOf(End.Time)}",
                "Check that its agent or its cluster runs. The writer's log has the cause.", Alert.NetcdBackupBehind);
        }

        if (Heartbeat is { Failure: not "" and var failure })
        {
            yield return Fault(
                $"The last snapshot or base has failed: {failure}", "Check the writer's log.", Alert.NetcdBackupSnapshotFailed);
        }

        if (Heartbeat is { LacksV2Keys: true })
        {
            yield return Fault(
                "The backup is incomplete: etcd has v2 keys, and an agent backs up only v3",
                "Save them with \"netcdctl backup\" on a member's machine. The fault ends when etcd serves no v2 key.",
                Alert.NetcdBackupUnverified);
        }

        foreach (var found in Damages.Where(found => found != Verification?.Fault))
        {
            yield return Fault($"A base has failed when it was read: {found}", "Check the object store.", Alert.NetcdBackupUnverified);
        }

        if (!IsVerified)
        {
            yield return Fault(
                Verification is not { } last ? "The backup was never verified"
                    : last.HasFailed ? $"The last verification has failed: {last.Fault}"
                    : $"The last verification was {AgeOf(last.Time)}",
                Spans[^1].IsByAgent ? "Check the agent's log, or run \"netcdctl archive verify\"."
                    : Verification is { HasFailed: true }
                        ? "Bring back an intact version of the object and run \"netcdctl archive verify\", or wait until it has expired."
                    : "Run \"netcdctl archive verify\" every day.",
                Alert.NetcdBackupUnverified);
        }

        foreach (var point in Kept.Where(static point => point.IsDamaged))
        {
            yield return Fault($"The kept point {point}", "Check the object store.", Alert.NetcdBackupUnverified);
        }

        foreach (var history in Rivals.Except(LeftBehind))
        {
            yield return Fault(
                $"History {history} may have been written at the same time as history {Chain.TimelineId}, by another cluster",
                "Give each cluster a --backup-url of its own and dismiss the other history, or choose one with --history.",
                Alert.NetcdHistoryLeftBehind);
        }

        foreach (var history in LeftBehind)
        {
            yield return Fault(
                $"History {history} has ended, and history {Chain.TimelineId} may lack its writes",
                "Check that this is the right cluster.", Alert.NetcdHistoryLeftBehind);
        }
    }

    /// <summary>A copy that this timeline has outlived is none. An original that has stopped after its copy began is one.</summary>
    private bool IsRival(BackupState other) => other.Chain != Chain && ((other.IsCurrent && other.Chain.Cluster != Chain.Cluster)
        || (other.End.Time > Spans[0].HistoryStart && End.Time > other.Spans[0].HistoryStart
            && (other.IsCurrent || other.Spans[0].HistoryStart < Spans[0].HistoryStart)));

    private static Finding Fault(string text, string advice, Alert alert) =>
        new(FindingLevel.Fault, SingleLine.Escape(text.TrimEnd('.')), advice, alert);
}
