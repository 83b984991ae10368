using Netcd.Disk.Backend.InPlace;
using Netcd.Server.Storage;

namespace Netcd.Server.Snapshots;

/// <summary>Decides how fast commits compact and shrink <c>db</c>, and how many free pages they leave. Driver thread only.</summary>
/// <param name="pacer">Sizes the steps.</param>
/// <param name="needsRoom">Whether the member lacks disk space, quota or memory.</param>
/// <param name="time">Measures the rate of writes.</param>
internal sealed class ShrinkPolicy(BackgroundPacer pacer, Func<bool> needsRoom, TimeProvider time)
{
    /// <summary>Kubernetes compacts every five minutes. The rest allows for the error of the forecast.</summary>
    private static readonly TimeSpan Horizon = TimeSpan.FromMinutes(6);

    /// <summary>Short, so that the file shrinks soon after the writes have ended.</summary>
    private static readonly TimeSpan RateWindow = TimeSpan.FromSeconds(5);

    private readonly Queue<(long At, long AppendedBytes)> _samples = [];
    private volatile bool _isShrinkRequested;

    private bool IsUrgent => _isShrinkRequested || needsRoom();

    /// <summary>Asks to shrink the file fully, and at full speed. Any thread.</summary>
    public void RequestShrink() => _isShrinkRequested = true;

    /// <summary>Returns how many bytes the step of the next commit may read.</summary>
    public long BeginStep() => IsUrgent ? long.MaxValue : pacer.BeginStep();

    /// <summary>Lets the file keep the free pages that writes at the present rate will fill. Call it on ticks between commits.</summary>
    /// <param name="file">The file.</param>
    /// <param name="compacted">The compacted revision of the store.</param>
    public void Tick(BackendStore file, long compacted)
    {
        if (file.CompactedRevision >= compacted && !file.IsOversized)
        {
            _isShrinkRequested = false;
        }

        var now = (At: time.GetTimestamp(), file.AppendedBytes);
        _samples.Enqueue(now);
        while (time.GetElapsedTime(_samples.Peek().At, now.At) > RateWindow)
        {
            _samples.Dequeue();
        }

        var recentBytes = Math.Max(now.AppendedBytes - _samples.Peek().AppendedBytes, 0); // A received snapshot counts from zero.
        file.SpareBytes = recentBytes == 0 || IsUrgent ? 0 : (long)(recentBytes * (Horizon / RateWindow));
    }
}
