using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Reading;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Decides where a member goes on: in the chain that ends with an entry of its own log, or else in a new one.</summary>
/// <remarks>
/// Cluster IDs repeat, so only such an entry proves that a history is this cluster's. The member records each proof on its disk, for the
/// day when the history's last entry is older than its log.
/// </remarks>
internal sealed class ChainFinder(
    ArchiveStore archive, AppliedTail tail, DirectoryReader wal, BackupHistoryMarkers histories, ClusterId cluster, RaftProgress progress,
    Proposer proposals, ILogger logger)
{
    /// <summary>The newest histories with this cluster's ID that are examined.</summary>
    private const int HistoriesMax = 8;

    /// <summary>The history that this member has started last, while it has no base.</summary>
    private uint? _unfinished;

    /// <summary>Whether the member has found its cluster's history in the archive since its start.</summary>
    public bool KnowsHistory { get; private set; }

    /// <summary>Whether a chain is known to be this cluster's. Any thread.</summary>
    public bool IsOwn(ChainName chain) => chain.Cluster == cluster.Value && histories.Contains(chain.HistoryId);

    /// <summary>Returns null if the member cannot tell yet, or would need a new chain and may not start one.</summary>
    /// <param name="mayStart">Whether it may start a chain.</param>
    /// <param name="awaitsBridge">Whether to return null, too, while a chain ends before this member's log.</param>
    /// <param name="nowMs">The current time.</param>
    /// <param name="cancellationToken">Ends the wait for the leader.</param>
    public OpenChain? Find(bool mayStart, bool awaitsBridge, long nowMs, CancellationToken cancellationToken)
    {
        var reasons = new List<string>();
        var chains = ReadNewestChains(reasons);
        if (chains.Find(found => tail.Contains(found.Chain.Head.Last) == true) is ({ } own, var damage))
        {
            Record(own.Name, isOwn: true);
            if (damage is null)
            {
                return own;
            }
        }

        KnowsHistory |= chains is [var (newest, _), ..] && IsOwn(newest.Name);

        // After this barrier, the member has applied all that its cluster could have archived before the listing.
        return mayStart && proposals.ConfirmLeadershipAsync(cancellationToken).AsTask().GetAwaiter().GetResult() is null
            && tail.Last is { } last
            ? ContinueOrStart(chains, reasons, last, awaitsBridge, nowMs)
            : null;
    }

    /// <summary>Returns the chain that this member could continue, if no writer has done so in this term.</summary>
    public OpenChain? FindStalled() => ReadNewestChains([]).Find(found => found is ({ Head.Last: var end }, Damage: null)
        && end.Id.Term < progress.Term && (tail.Contains(end) ?? ReadFromWal(end)) == true).Chain;

    private List<(OpenChain Chain, string? Damage)> ReadNewestChains(List<string> reasons)
    {
        var chains = new List<(OpenChain, string?)>();
        foreach (var history in archive.ListBases().Where(name => name.Chain.Cluster == cluster.Value).Reverse()
            .GroupBy(static name => name.Chain.History).Take(HistoriesMax))
        {
            _unfinished = _unfinished == history.Key ? null : _unfinished;
            if (archive.FindUsable(history, reasons.Add) is var (name, manifest))
            {
                var (head, damage) = archive.ReadHead(name.Chain, manifest.Head);
                chains.Add((new OpenChain(name.Chain, manifest.HistoryStartMs, head) { Base = (name, manifest) }, damage));
            }
        }

        return chains;
    }

    private OpenChain? ContinueOrStart(
        List<(OpenChain Chain, string? Damage)> chains, List<string> reasons, ArchivePoint last, bool awaitsBridge, long nowMs)
    {
        var isAnyTooOld = false;
        (OpenChain Chain, string? Damage)? broken = null;
        foreach (var (chain, damage) in chains)
        {
            var end = chain.Head.Last;
            var isInLog = end.Id.Term > progress.Term ? false : tail.Contains(end) ?? ReadFromWal(end);
            isAnyTooOld |= isInLog is null;
            if (isInLog is { } isOwn)
            {
                Record(chain.Name, isOwn);
            }

            if (isInLog == true && damage is null)
            {
                return chain;
            }

            if (IsOwn(chain.Name))
            {
                broken ??= (chain, damage);
            }
            else
            {
                reasons.Add($"history {chain.Name.HistoryId} has writes that this "
                    + (isInLog is null ? "member does not know. It may be another cluster's." : "cluster has not made."));
            }
        }

        if (isAnyTooOld && awaitsBridge)
        {
            return null;
        }

        if (broken is null && reasons is [var reason, ..])
        {
            MemberLog.ArchiveNotContinued(logger, reason);
        }

        var previous = broken?.Chain;
        var history = previous?.Name.History ?? (_unfinished ??= BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint))));
        var name = new ChainName(cluster.Value, history, Math.Max(nowMs, (previous?.Name.StartMs ?? 0) + 1));
        histories.Set(name.HistoryId, isOwn: true);
        return new OpenChain(name, previous?.HistoryStartMs ?? name.StartMs, new ChainHead(last, Segments: 0, LogBytes: 0))
        {
            Gap = previous is null ? null : (previous.Head.Last, broken?.Damage ?? "This member no longer has those writes."),
        };
    }

    private void Record(ChainName chain, bool isOwn)
    {
        histories.Set(chain.HistoryId, isOwn);
        KnowsHistory |= isOwn;
    }

    /// <summary>Extends the tail back to a point. A restart applies only what follows the snapshot, but the WAL has more.</summary>
    private bool? ReadFromWal(ArchivePoint point)
    {
        var (first, end, entries, room) = (point.Id.Index, tail.Start, new List<Entry>(), tail.FreeBytes);
        if (first <= tail.InheritedIndex || room < tail.BytesMax / 4)
        {
            return null; // The tail would not take them, or the next writes would push them out again.
        }

        try
        {
            foreach (var entry in wal.ReadRecords().Select(static record => record.Entry).OfType<Entry>())
            {
                // An entry replaces those from its index on.
                var kept = (int)Math.Min(entry.Index - Math.Min(entry.Index, first), (ulong)entries.Count);
                entries.RemoveRange(kept, entries.Count - kept);
                if (entry.Index == first + (ulong)kept && entry.Index <= end.Index)
                {
                    entries.Add(entry);
                    if ((room -= ArchivedEntry.BytesOf(entry)) < 0)
                    {
                        return null;
                    }
                }
            }
        }
        catch (IOException)
        {
            return null; // A segment was purged meanwhile.
        }

        // A log that has a committed entry also has the committed ones before it (Raft §5.3).
        if (entries is [.., var last] && last.Id == end)
        {
            tail.Prepend(entries);
        }

        return tail.Contains(point);
    }
}
