using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Netcd.Disk.Reading;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Decides where a member goes on: in the chain that ends with an entry of its own log, or else in a new one.</summary>
internal sealed class ChainFinder(
    ArchiveStore archive, AppliedTail tail, DirectoryReader wal, ClusterId cluster, RaftProgress progress, Proposer proposals,
    ILogger logger)
{
    /// <summary>The newest histories with this cluster's ID that are examined.</summary>
    private const int HistoriesMax = 8;

    /// <summary>Returns null if the member cannot tell yet, or would need a new chain and may not start one.</summary>
    public OpenChain? Find(bool mayStart, long nowMs, CancellationToken cancellationToken)
    {
        var (chains, reasons) = (new List<OpenChain>(), new List<string>());
        foreach (var name in archive.ListBases().Where(name => name.Chain.Cluster == cluster.Value).Reverse()
            .DistinctBy(static name => name.Chain.History).Take(HistoriesMax))
        {
            try
            {
                var manifest = archive.ReadManifest(name);
                chains.Add(new OpenChain(name.Chain, archive.ReadHead(name.Chain, manifest.Head)) { Base = (name, manifest) });
            }
            catch (ArchiveException unusable)
            {
                reasons.Add(unusable.Message);
            }
        }

        if (chains.Find(chain => tail.Contains(chain.Head.Last) == true) is { } own)
        {
            return own;
        }

        // After this barrier, the member has applied all that its cluster could have archived before the listing.
        if (!mayStart || proposals.ConfirmLeadershipAsync(cancellationToken).AsTask().GetAwaiter().GetResult() is not null
            || tail.Last is not { } last)
        {
            return null;
        }

        OpenChain? broken = null;
        foreach (var chain in chains)
        {
            switch (tail.Contains(chain.Head.Last) ?? ReadFromWal(chain.Head.Last))
            {
                case true:
                    return chain;
                case null when chain.Head.Last.Id.Term <= progress.Term:
                    broken ??= chain;
                    break;
                default:
                    reasons.Add($"history {chain.Name.HistoryId} has writes that this cluster has not made.");
                    break;
            }
        }

        if (broken is null && reasons is [var reason, ..])
        {
            MemberLog.ArchiveNotContinued(logger, reason);
        }

        var history = broken?.Name.History ?? BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint)));
        var startMs = Math.Max(nowMs, (broken?.Name.StartMs ?? 0) + 1);
        return new OpenChain(new ChainName(cluster.Value, history, startMs), new ChainHead(last, Segments: 0, LogBytes: 0))
        {
            GapFrom = broken?.Head.Last,
        };
    }

    /// <summary>Extends the tail back to a point. A restart applies only what follows the snapshot, but the WAL has more.</summary>
    private bool? ReadFromWal(ArchivePoint point)
    {
        var (first, end, entries, room) = (point.Id.Index, tail.Start, new List<Entry>(), tail.FreeBytes);
        if (room < tail.BytesMax / 4)
        {
            return null; // The next writes would push them out again.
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
