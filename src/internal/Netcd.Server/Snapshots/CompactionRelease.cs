using Microsoft.Extensions.Logging;
using Netcd.Disk.Backend.InPlace;
using Netcd.Mvcc;
using Netcd.Mvcc.Compaction;
using Netcd.Mvcc.Values;
using Netcd.Server.Logging;
using Netcd.Server.Memory;

namespace Netcd.Server.Snapshots;

/// <summary>Decides when what a compaction has discarded may leave one <c>db</c> file. Driver thread only.</summary>
/// <remarks>It waits for the reads that began before the compaction, but they may neither grow the file much nor take for ever.</remarks>
internal sealed class CompactionRelease(
    MvccStore store, BackendStore file, ShrinkPolicy shrinking, GuardCounters guards, TimeProvider time, ILogger logger)
{
    public static readonly TimeSpan PinTimeMax = TimeSpan.FromMinutes(15);

    /// <summary>Readers may let the used pages grow by this much, or by half.</summary>
    private const long GrowthBytesMin = 64 * MemoryBudget.MiB;

    /// <summary>Less than a defragmentation waits, so that its caller sees the result.</summary>
    private static readonly TimeSpan WatchStallMax = TimeSpan.FromSeconds(2);

    private CompactedHistory? _history;
    private KeyCompaction? _released;
    private (long At, long UsedBytes) _pinnedSince;
    private (long At, long? SentBytes) _watchProgress;

    /// <summary>The readers that it waits for, if any.</summary>
    public ValuePins? Readers => _released is null ? _history?.Readers : null;

    /// <summary>Returns the compaction that commits should work on now, if any.</summary>
    public KeyCompaction? Poll()
    {
        if (_history?.Revision <= file.CompactedRevision)
        {
            (_history, _released) = (null, null);
        }

        if (_history is null && store.CompactedRevision > file.CompactedRevision)
        {
            (_history, _pinnedSince) = (store.FreezeCompaction(), (time.GetTimestamp(), file.UsedBytes));
            _watchProgress = default;
        }

        if (_released is null && _history is { } history
            && (history.Readers.AreGone || (!history.Readers.IsAnyFirm && HasWaitedEnough(history))))
        {
            _released = new KeyCompaction(
                history.Revision, from => history.ListSurvivors(from).Select(static left => new RevisionId(left.Main, left.Sub)));
        }

        shrinking.AwaitedReaders = Readers;
        return _released;
    }

    private bool HasWaitedEnough(CompactedHistory history)
    {
        var grownBytes = file.UsedBytes - _pinnedSince.UsedBytes;
        if (grownBytes <= Math.Max(GrowthBytesMin, _pinnedSince.UsedBytes / 2) && time.GetElapsedTime(_pinnedSince.At) < PinTimeMax
            && shrinking.OverdueRevision <= file.CompactedRevision && !(shrinking.IsUrgent && AreStalledWatches(history.Readers)))
        {
            return false;
        }

        guards.Report(Guard.SlowReader);
        MemberLog.ReadersOvertaken(logger, history.Revision);
        return true;
    }

    /// <summary>Whether all readers are watch streams whose clients have stopped reading. Those must expect a compaction anyway.</summary>
    private bool AreStalledWatches(ValuePins readers)
    {
        var sentBytes = store.MeasureWatchProgress(readers);
        if (sentBytes is null || sentBytes != _watchProgress.SentBytes)
        {
            _watchProgress = (time.GetTimestamp(), sentBytes);
        }

        return time.GetElapsedTime(_watchProgress.At) >= WatchStallMax;
    }
}
