using Microsoft.Extensions.Logging;
using Netcd.Raft;

namespace Netcd.Server.Snapshots;

/// <summary>
/// How much of the log stays in memory, for followers that are a little behind; those further behind get a snapshot. What
/// is forgotten here is still on disk. Driver thread only.
/// </summary>
internal sealed class LogInMemory(RaftNode node, SnapshotTransfers transfers, MemberOptions options, ILogger logger)
{
    /// <summary>
    /// How many times as much may be kept while a follower takes in a snapshot: without the entries after it, it would need
    /// another one at once.
    /// </summary>
    private const int FactorDuringTransfer = 8;

    /// <summary>Limits the entries once a snapshot is saved or left out.</summary>
    public void LimitCount(ulong snapshot)
    {
        var index = snapshot > options.EntriesKept ? snapshot - options.EntriesKept : 0;
        if (transfers.FirstUnderWay is { } underWay)
        {
            index = Math.Min(index, underWay);
        }

        if (index > node.Compacted.Index)
        {
            node.CompactTo(index);
            Log.Compacted(logger, index);
        }
    }

    /// <summary>Limits the bytes, at any time.</summary>
    public void LimitBytes()
    {
        if (node.LogBytes <= options.LogBytesMax)
        {
            return;
        }

        var bytesMax = options.LogBytesMax * (transfers.FirstUnderWay is null ? 1 : FactorDuringTransfer);
        if (node.LogBytes > bytesMax)
        {
            node.CompactTo(node.IndexBefore(bytesMax / 4 * 3)); // Not a little with each entry that comes.
        }
    }
}
