using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Snapshots;

/// <summary>
/// Limits how much of the log stays in memory for slightly lagging followers. Those further behind get entries from the WAL,
/// or a snapshot. Driver thread only.
/// </summary>
internal sealed class RaftLogRetention(RaftNode node, SnapshotTransfers transfers, MemberOptions options, ILogger logger)
{
    /// <summary>
    /// Multiplies the limit while a follower receives a snapshot. Without the entries after that snapshot, it would need another one at
    /// once.
    /// </summary>
    private const int FactorDuringTransfer = 8;

    /// <summary>Entries that no follower is known to lack may take an eighth of the limit, or a 32nd of the store's size.</summary>
    private const int SpareShareOfLimit = 8;
    private const int SpareShareOfStore = 32;

    /// <summary>Whether the log is as large as it may get while a snapshot is on its way.</summary>
    public bool IsFull => node.LogBytes > options.LogBytesMax * FactorDuringTransfer;

    /// <summary>Limits the number of entries after a snapshot is saved.</summary>
    public void LimitCount(ulong snapshot)
    {
        var index = snapshot > options.SnapshotCatchUpEntries ? snapshot - options.SnapshotCatchUpEntries : 0;
        if (transfers.OldestInFlightIndex is { } inFlight)
        {
            index = Math.Min(index, inFlight);
        }

        if (index > node.Compacted.Index)
        {
            node.CompactTo(index);
            MemberLog.Compacted(logger, index);
        }
    }

    /// <summary>
    /// Discards most entries that all followers have, since the store holds the same values. Some stay for the followers of a later
    /// term: more with a large store, whose snapshot costs more.
    /// </summary>
    public void DiscardReplicated(long storeBytes)
    {
        var hasPeers = node.Configuration.Voters.Count + node.Configuration.Learners.Count > 1;
        var spareBytes = Math.Max(options.LogBytesMax / SpareShareOfLimit, hasPeers ? storeBytes / SpareShareOfStore : 0);
        if (node.LogBytes > spareBytes)
        {
            var replicated = node.Progress().Select(static follower => follower.Match).Append(node.AppliedIndex).Min();
            if (replicated > node.Compacted.Index)
            {
                node.CompactTo(Math.Min(replicated, node.CompactionIndexFor(spareBytes / 4 * 3)));
            }
        }
    }

    /// <summary>Discards applied entries that must not be sent. A follower that lacks them gets a snapshot.</summary>
    public void DiscardThrough(ulong index)
    {
        if (index <= node.AppliedIndex)
        {
            node.DiscardThrough(index);
        }
    }

    /// <summary>Limits the size in bytes. May be called at any time.</summary>
    public void LimitBytes()
    {
        if (node.LogBytes <= options.LogBytesMax)
        {
            return;
        }

        var bytesMax = options.LogBytesMax * (transfers.OldestInFlightIndex is null ? 1 : FactorDuringTransfer);
        if (node.LogBytes > bytesMax)
        {
            node.CompactTo(node.CompactionIndexFor(bytesMax / 4 * 3)); // Compact below the limit, to avoid compacting on every new entry.
        }
    }
}
