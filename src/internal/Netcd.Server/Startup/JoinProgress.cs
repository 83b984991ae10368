using Microsoft.Extensions.Logging;
using Netcd.Server.Logging;
using Netcd.Server.Snapshots;

namespace Netcd.Server.Startup;

/// <summary>Logs how far a starting member has come with the leader's snapshot, and then with its log. Not thread-safe.</summary>
/// <param name="readSnapshot">Returns the snapshot that is arriving or being loaded, if any.</param>
/// <param name="readIndexes">Returns this member's applied index, and the leader's commit index.</param>
/// <param name="time">Measures the rates.</param>
/// <param name="logger">The member's log.</param>
internal sealed class JoinProgress(
    Func<SnapshotProgress?> readSnapshot, Func<(ulong Applied, ulong Committed)> readIndexes, TimeProvider time, ILogger logger)
{
    private const double MB = 1e6;

    private (long At, ulong Applied, ulong Committed) _last;

    /// <summary>Begins the period over which the next line measures the rate of entries.</summary>
    public void Begin()
    {
        var (applied, committed) = readIndexes();
        _last = (time.GetTimestamp(), applied, committed);
    }

    /// <summary>Logs one line. Returns false, and logs nothing, if the member is not catching up.</summary>
    public bool TryLog()
    {
        if (readSnapshot() is { } snapshot)
        {
            Log(snapshot);
            return true;
        }

        var (applied, committed) = readIndexes();
        var (seconds, done) = (time.GetElapsedTime(_last.At).TotalSeconds, applied - Math.Min(applied, _last.Applied));

        // A member that has all that the leader had committed at the beginning of the period fails for another reason.
        if (done == 0 || seconds == 0 || applied >= _last.Committed)
        {
            return false;
        }

        var (left, gained) = (committed - Math.Min(committed, applied), (double)done - (committed - Math.Min(committed, _last.Committed)));
        var timeLeft = TimeLeft(left, gained / seconds);
        MemberLog.CatchesUp(logger, left, (long)(done / seconds), timeLeft);
        return true;
    }

    private void Log(SnapshotProgress snapshot)
    {
        var (bytes, total) = (snapshot.Bytes, Math.Max(snapshot.Bytes, snapshot.ExpectedBytes));
        var rate = bytes / Math.Max(time.GetElapsedTime(snapshot.StartedAt).TotalSeconds, 1);
        if (snapshot.IsLoading)
        {
            MemberLog.LoadsSnapshot(logger, (long)(bytes / MB));
        }
        else if (snapshot.ExpectedBytes == 0)
        {
            MemberLog.ReceivesSnapshotOfUnknownSize(logger, (long)(bytes / MB), rate / MB);
        }
        else
        {
            var timeLeft = TimeLeft(total - bytes, rate);
            MemberLog.ReceivesSnapshotPart(logger, (long)(bytes / MB), (long)(total / MB), rate / MB, timeLeft);
        }
    }

    private static string TimeLeft(double work, double perSecond) =>
        perSecond > 0 ? $"about {(long)Math.Ceiling(work / perSecond)} s left" : "but the cluster writes faster";
}
