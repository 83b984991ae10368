using Microsoft.Extensions.Logging;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Logging;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Decides where a member goes on: at the end of its cluster's timeline if its log has that, or else in a new chain.</summary>
internal sealed class ChainFinder(
    ArchiveStore archive, AppliedTail tail, WalBackfill wal, ClusterTimeline timeline, ClaimJudge judge, WriterChoice choice,
    MemberNotes notes, IMemberThreads threads, ILogger logger)
{
    /// <summary>The newest timelines with this cluster's ID that a member without a tag examines.</summary>
    private const int TimelinesMax = 8;

    /// <summary>Returns the chain that this member can continue as it is. It decides nothing, so it needs no leader.</summary>
    public async Task<OpenChain?> FindContinuableAsync()
    {
        if (timeline.Tag is not { } tag
            || await ReadEndAsync(tag.History) is not { Chain: { } chain, Fault: null }
            || await wal.ContainsAsync(chain.From) != true)
        {
            return null;
        }

        return await judge.JudgeAsync(await judge.ListAsync(tag.History), mayDecide: false, incumbent: null) ? chain : null;
    }

    /// <summary>Returns the chain for the cluster's chosen writer, or null if it must search again.</summary>
    /// <param name="mayWait">Whether it still waits for its peers: for their tags, or for the writes that it lacks.</param>
    public async Task<OpenChain?> FindAsync(bool mayWait)
    {
        var term = choice.Term;
        var probe = await timeline.AskPeersAsync();
        if (!choice.MayUpload)
        {
            return null;
        }

        if (timeline.Tag is not { } tag)
        {
            await ChooseTimelineAsync(probe, term, mayWait);
            return null;
        }

        // A claim precedes its segments, so the second listing has the writer of whatever the first has found.
        var end = await ReadEndAsync(tag.History);
        var claims = await judge.ListAsync(tag.History);
        if (!await judge.JudgeAsync(claims, mayDecide: true, incumbent: null) || !await judge.CatchUpAsync() || tail.Last is not { } last)
        {
            return null;
        }

        if (end is null)
        {
            // A forced or restored cluster has no peer left that could say that it encrypts.
            await RefuseClearTextAsync(PredecessorsIn);

            // A former leader may have a newer tag, which it could not spread. That must not win when it returns.
            if (probe is { HasQuorum: true, IsUnanimous: false } && tag.Term < term)
            {
                await timeline.TakeAsync(tag with { Term = term });
                return null;
            }

            // Once a majority has the tag, no later leader begins a second timeline.
            if (!probe.IsSpread && mayWait)
            {
                return null;
            }

            var left = new LeftTimelines(archive);
            await threads.Run(() => left.Add(tag.TimelineId, left.Find(tag.TimelineId, timeline.Parent)));

            // At other addresses it may be a test copy, which must not take the original's place in a later restore.
            if (timeline.Parent is { IsDismissed: true, History: var parent }
                && await threads.CallAsync(() => notes.SharesAddress(parent, timeline.PeerUrls)) == true)
            {
                await threads.Run(() => left.GiveUp(parent));
            }

            return Start(tag, last, end: null, claims);
        }

        if (end.Chain is not { } chain)
        {
            await RefuseClearTextAsync(timelines => timelines.Where(bases => bases.Key == tag.TimelineId));
            MemberLog.ArchiveNewChain(logger, tag.TimelineId, end.Fault!.Message); // An end without a chain has a fault.
            return Start(tag, last, end, claims);
        }

        // A base that was under way when someone emptied the bucket lacks parts, or the segments after it.
        if (chain.Base is ({ } name, { Writer: not 0 and var writer }) && !claims.Exists(claim => claim.Writer == writer))
        {
            end = end with { Fault = new ArchiveException($"Objects were deleted while {name.ManifestName} was written.") };
        }

        switch (tail.HasApplied(chain.From) == false ? false : await wal.ContainsAsync(chain.From))
        {
            case false:
                await judge.LeaveAsync("it has writes that this cluster has not made.");
                return null;
            case true when end.Fault is null:
                return chain;
            case null when mayWait:
                return null;
            default:
                return Start(tag, last, end, claims);
        }
    }

    /// <summary>
    /// Takes a timeline that no peer could report, as in a mixed cluster: one that this directory has a record
    /// of, or that has an entry from this member's own time in the cluster.
    /// </summary>
    /// <returns>The timelines that it has skipped, and whether their last entry is in its log.</returns>
    public async Task<List<(string TimelineId, bool? IsInLog)>> AdoptAsync()
    {
        var others = new List<(string, bool?)>();
        foreach (var bases in (await ListTimelinesAsync()).Take(TimelinesMax))
        {
            var end = await threads.CallAsync(() => TimelineEnd.Read(archive, bases));
            var mark = end.Chain?.From ?? NewestOf(await judge.ListAsync(end.Name.History));
            var isInLog = await wal.ContainsAsync(mark);
            if (isInLog != false && (timeline.HasRecordOf(end.Name.TimelineId) || (isInLog == true && tail.WasMemberAt(mark.Index))))
            {
                await timeline.TakeAsync(new TimelineTag(end.Name.History, Term: 0, mark.Index));
                break;
            }

            others.Add((end.Name.TimelineId, isInLog));
        }

        return others;
    }

    /// <summary>Returns the newest chain of a timeline that has a base; null if there is none.</summary>
    public async Task<ChainName?> FindNewestAsync(uint history) => (await ListBasesAsync(history))?[^1].Chain;

    /// <summary>Whether the last write of a timeline is one that this member's log refutes.</summary>
    public async Task<bool> EndsWithForeignWriteAsync(uint history) =>
        await ReadEndAsync(history) is { Chain: { } chain } && tail.HasApplied(chain.From) == false;

    private static EntryMark NewestOf(List<WriterClaim> claims) =>
        WriterClaim.Valid(claims).Select(static claim => claim.Latest).DefaultIfEmpty().MaxBy(static mark => mark.Index);

    private async Task ChooseTimelineAsync(TimelineProbe probe, ulong term, bool mayWait)
    {
        if (!await judge.CatchUpAsync())
        {
            return;
        }

        // A peer may yet upload an entry that proves one of them.
        var others = await AdoptAsync();
        if (timeline.Tag is not null || (mayWait && (!probe.HasQuorum || others.Exists(static other => other.IsInLog != false))))
        {
            return;
        }

        if (others is [var (history, isInLog), ..])
        {
            var verdict = isInLog == false ? "cluster has not made." : "member does not know. It may be another cluster's.";
            MemberLog.ArchiveNotContinued(logger, $"history {history} has writes that this {verdict}");
        }

        await judge.BeginTimelineAsync(term);
    }

    private OpenChain Start(TimelineTag tag, ArchivedEntry last, TimelineEnd? end, List<WriterClaim> claims)
    {
        var previous = end?.Chain;
        var name = new ChainName(timeline.Cluster, tag.History, Math.Max(archive.NowMs, (end?.Name.StartMs ?? 0) + 1));
        var head = new ChainHead(last.Point, Segments: 0, LogBytes: 0) { Clocks = ClockRun.Add([], last) };
        return new OpenChain(name, previous?.HistoryStartMs ?? end?.Name.StartMs ?? name.StartMs, head)
        {
            From = previous?.From ?? NewestOf(claims),
            FromMs = previous?.FromMs ?? last.Point.TimeMs,
            Gap = previous is null ? null : (previous.Head.Last, end?.Fault?.Message ?? "This member no longer has those writes."),
        };
    }

    /// <summary>A missing key proves no decision to stop encrypting: a secret or a template may have failed.</summary>
    /// <param name="choose">Chooses the timelines that count, of all in the order in which their last chains began.</param>
    /// <exception cref="ArchiveException">This member has no key, and one of those timelines ends encrypted.</exception>
    private async Task RefuseClearTextAsync(
        Func<List<IGrouping<string, BaseName>>, IEnumerable<IGrouping<string, BaseName>>> choose)
    {
        if (archive.KeyId is null && await threads.CallAsync(FindEncrypted) is { } encrypted)
        {
            throw new ArchiveException(
                $"history {encrypted} is encrypted, and this member has no key, so it uploads nothing. "
                + "Give it that --backup-key-file. A backup without encryption needs another --backup-url.");
        }

        string? FindEncrypted() =>
            choose([.. archive.ListBases().GroupBy(static name => name.Chain.TimelineId).OrderBy(static one => one.Last().Chain.StartMs)])
                .FirstOrDefault(archive.EndsWithOtherKey)?.Key;
    }

    /// <summary>Returns the backup's newest timeline, this cluster's newest, and the one that it was restored from.</summary>
    private IEnumerable<IGrouping<string, BaseName>> PredecessorsIn(List<IGrouping<string, BaseName>> timelines) => timelines.TakeLast(1)
        .Union(timelines.Where(bases => bases.First().Chain.Cluster == timeline.Cluster).TakeLast(1))
        .Union(timelines.Where(bases => bases.Key == timeline.Parent?.History));

    private async Task<TimelineEnd?> ReadEndAsync(uint history) =>
        await ListBasesAsync(history) is { } bases ? await threads.CallAsync(() => TimelineEnd.Read(archive, bases)) : null;

    private async Task<List<BaseName>?> ListBasesAsync(uint history) =>
        (await ListTimelinesAsync()).Find(bases => bases[0].Chain.History == history);

    /// <summary>Returns the bases of each timeline with this cluster's ID, the newest timeline first.</summary>
    private async Task<List<List<BaseName>>> ListTimelinesAsync() =>
    [
        .. (await threads.CallAsync(archive.ListBases)).Where(name => name.Chain.Cluster == timeline.Cluster)
            .GroupBy(static name => name.Chain.History).Select(static bases => bases.ToList())
            .OrderByDescending(static bases => bases[^1].Chain.StartMs),
    ];
}
