using Netcd.Raft;

namespace Netcd.Transport.Statistics;

/// <summary>The start or the end of a snapshot's way to or from a peer.</summary>
/// <param name="Peer">The other member.</param>
/// <param name="IsSent">Whether this member sends it.</param>
public readonly record struct SnapshotTransfer(MemberId Peer, bool IsSent)
{
    /// <summary>Null at the start.</summary>
    public TimeSpan? Duration { get; init; }

    public bool HasSucceeded { get; init; }

    /// <summary>Reports the start, and returns what reports the end and its success.</summary>
    internal Action<bool> Start(Action<SnapshotTransfer>? report, TimeProvider time)
    {
        var (transfer, start) = (this, time.GetTimestamp());
        report?.Invoke(transfer);
        return hasSucceeded => report?.Invoke(transfer with { Duration = time.GetElapsedTime(start), HasSucceeded = hasSucceeded });
    }
}
