using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Makes this member's claims, and judges those of others. It distinguishes a cluster from a copy of its volumes.</summary>
/// <remarks>
/// A copy has the tag too. But each start writes an entry, so the claim of a copy names an entry that the original lacks. The original
/// voids such a claim, and the copy then begins a timeline of its own. Until the original has had time for that, the claim is on trial,
/// and its writer uploads nothing.
/// </remarks>
internal sealed class ClaimJudge(
    ArchiveStore archive, ArchiveOptions options, AppliedTail tail, MvccReader store, ClusterTimeline timeline, RaftProgress progress,
    Proposer proposals, IMemberThreads threads, ILogger logger, CancellationToken stopping)
{
    /// <summary>A write that is no older than this process, so that no earlier copy has it. Null until there is one.</summary>
    public ulong? OwnIndex { get; set; }

    /// <summary>Claims a chain, and checks that nobody of another cluster has done so meanwhile. Returns null if one has.</summary>
    /// <param name="chain">The chain.</param>
    /// <param name="mayDecide">Whether this member is the cluster's chosen writer.</param>
    public async Task<ChainWriter?> ClaimAsync(OpenChain chain, bool mayDecide)
    {
        var latest = tail.Last?.Point.Mark ?? chain.From;
        var claim = new WriterClaim(chain.Name.Cluster, chain.Name.History, options.NewId(), chain.From, latest);
        await threads.Run(() => archive.Create(claim));
        var claims = await ListAsync(claim.History);
        if (!await JudgeAsync(claims, mayDecide, incumbent: null))
        {
            return null;
        }

        var writer = new ChainWriter(archive, store, chain, claim);
        if (timeline.IsConfirmed || !HasPredecessor(claim, claims))
        {
            EndTrial(writer);
        }

        return writer;
    }

    /// <summary>Lets a writer upload, since no original has objected.</summary>
    public void EndTrial(ChainWriter writer)
    {
        writer.IsOnTrial = false;
        timeline.IsConfirmed |= writer.Claim.Latest.Index >= OwnIndex; // An original cannot distinguish an earlier claim from its own.
    }

    /// <summary>Records that the cluster has stopped, so that its next start needs no trial.</summary>
    public Task ReleaseAsync(WriterClaim claim) => threads.Run(() => archive.Create(claim with { IsReleased = true }));

    public Task<List<WriterClaim>> ListAsync(uint history) =>
        threads.CallAsync(() => archive.ListClaims(WriterClaim.FolderOf(timeline.Cluster, history)));

    /// <summary>Returns whether the member may go on. If not, it must search again, and may have another timeline by then.</summary>
    /// <param name="claims">All claims of the timeline.</param>
    /// <param name="mayDecide">Whether it may void a claim, or leave the timeline.</param>
    /// <param name="incumbent">The member's claim, if an earlier listing had it and none of another cluster.</param>
    public async Task<bool> JudgeAsync(List<WriterClaim> claims, bool mayDecide, WriterClaim? incumbent)
    {
        var voidWriters = claims.Where(static claim => claim.IsVoid).Select(static claim => claim.Writer).ToHashSet();
        if (claims.Exists(claim => claim.IsVoid && (claim.Writer == incumbent?.Writer || tail.HasApplied(claim.Latest) == true)))
        {
            await LeaveIf(mayDecide, "this cluster was started from a copy of its volumes, and the original still writes it.");
            return false;
        }

        if (FindForeign().Count == 0)
        {
            return true;
        }

        if (!mayDecide || !await CatchUpAsync())
        {
            return false;
        }

        var foreign = FindForeign();
        if (incumbent is null && !foreign.TrueForAll(IsCopyOfThisProcess))
        {
            await LeaveIf(mayDecide, "another cluster writes it. One of the two was started from a copy of the other's volumes.");
            return false;
        }

        foreach (var claim in foreign)
        {
            await threads.Run(() => archive.Create(claim with { IsVoid = true }));
            MemberLog.ArchiveVoided(logger, $"{claim.History:x8}");
        }

        return foreign.Count == 0 || incumbent is not null; // A search may have read the head of the copy.

        List<WriterClaim> FindForeign() =>
            claims.FindAll(claim => !claim.IsReleased && !voidWriters.Contains(claim.Writer) && tail.HasApplied(claim.Latest) == false);

        bool IsCopyOfThisProcess(WriterClaim claim) => claim.From.Index >= OwnIndex && tail.HasApplied(claim.From) == true;

        Task LeaveIf(bool condition, string reason) => condition ? LeaveAsync(reason) : Task.CompletedTask;
    }

    /// <summary>Waits until the member has applied all that its cluster could have archived by now. Returns false if it cannot.</summary>
    public async Task<bool> CatchUpAsync() => await proposals.ConfirmLeadershipAsync(ReadKind.Background, stopping) is null;

    /// <summary>Gives the cluster a new timeline, since another has its last.</summary>
    public Task LeaveAsync(string reason)
    {
        MemberLog.ArchiveNotContinued(logger, $"history {timeline.Tag?.TimelineId}: {reason}");
        return BeginTimelineAsync(progress.Term);
    }

    /// <param name="term">The term in which this member has found no timeline. A later leader may have begun one since.</param>
    public Task BeginTimelineAsync(ulong term)
    {
        var old = timeline.Tag ?? default;
        return timeline.TakeAsync(new TimelineTag(
            options.NewId(), Math.Max(term, old.Term), Math.Max(progress.AppliedIndex, old.Index + 1)));
    }

    /// <summary>Whether the last writer before a claim may still be running.</summary>
    private static bool HasPredecessor(WriterClaim own, List<WriterClaim> claims)
    {
        var others = WriterClaim.Valid(claims).Where(claim => claim.Writer != own.Writer).ToList();
        return others.Count > 0 && !others.MaxBy(static claim => (claim.Latest.Index, claim.IsReleased)).IsReleased;
    }
}
