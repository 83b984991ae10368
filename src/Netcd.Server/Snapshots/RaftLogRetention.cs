using Microsoft.Extensions.Logging;
using Netcd.Raft;

namespace Netcd.Server.Snapshots;

/// <summary>
/// Limits how much of the log stays in memory for slightly lagging followers. Those further behind get a snapshot. Discarded entries
/// are still on disk. Driver thread only.
/// </summary>
internal sealed class RaftLogRetention(RaftNode node, SnapshotTransfers transfers, MemberOptions options, ILogger logger)
{
    /// <summary>
    /// Multiplies the limit while a follower receives a snapshot. Without the entries after that snapshot, it would need another one at
    /// once.
    /// </summary>
    private const int FactorDuringTransfer = 8;

    /// <summary>Limits the number of entries after a snapshot is saved or skipped.</summary>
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
