using Netcd.Disk.Backend.InPlace;
using Netcd.Mvcc.Values;
using Netcd.Server.Storage;

namespace Netcd.Server.Snapshots;

/// <summary>Decides how fast commits compact and shrink <c>db</c>, and how many free pages they leave. Driver thread only.</summary>
/// <param name="pacer">Sizes the steps.</param>
/// <param name="needsRoom">Whether the member lacks disk space, quota or memory.</param>
/// <param name="time">Measures the rate of writes.</param>
internal sealed class ShrinkPolicy(BackgroundPacer pacer, Func<bool> needsRoom, TimeProvider time)
{
    /// <summary>For upkeep that the commit before this one may leave.</summary>
    private const long UnplannedStepBytes = 128 << 10;

    /// <summary>Kubernetes compacts every five minutes. The rest allows for the error of the forecast.</summary>
    private static readonly TimeSpan Horizon = TimeSpan.FromMinutes(6);

    /// <summary>Short, so that the file shrinks soon after the writes have ended.</summary>
    private static readonly TimeSpan RateWindow = TimeSpan.FromSeconds(5);

    private readonly Queue<(long At, long AppendedBytes)> _samples = [];
    private long? _stepStartedAt; // Null while there is no upkeep.
    private volatile bool _isShrinkRequested;

    /// <summary>The revision of a physical compaction whose client has waited long enough for slow reads. Any thread.</summary>
    public long OverdueRevision
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = -1;

    /// <summary>The readers that a compaction waits for, if any. Any thread.</summary>
    public ValuePins? AwaitedReaders
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether a defragmentation has asked for the space, or the member lacks it.</summary>
    public bool IsUrgent => _isShrinkRequested || needsRoom();

    /// <summary>Asks to shrink the file fully, and at full speed. Any thread.</summary>
    public void RequestShrink() => _isShrinkRequested = true;

    /// <summary>Sizes the step of a commit that begins now.</summary>
    public BackendCommit BeginStep(BackendCommit commit, bool hasUpkeep)
    {
        var behindSince = _stepStartedAt;
        _stepStartedAt = hasUpkeep ? time.GetTimestamp() : null;
        return hasUpkeep
            ? commit with { StepBytesMin = pacer.StepBytesMin, StepBytesMax = IsUrgent ? long.MaxValue : pacer.BeginStep(behindSince) }
            : commit with { StepBytesMax = UnplannedStepBytes };
    }

    /// <summary>Lets the file keep the free pages that writes at the present rate will fill. Call it on ticks between commits.</summary>
    /// <param name="file">The file.</param>
    /// <param name="compacted">The compacted revision of the store.</param>
    /// <param name="hasUpkeep">Whether a step is due.</param>
    public void Tick(BackendStore file, long compacted, bool hasUpkeep)
    {
        if (file.CompactedRevision >= compacted && !file.IsOversized)
        {
            _isShrinkRequested = false;
        }

        if (!hasUpkeep)
        {
            _stepStartedAt = null;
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
