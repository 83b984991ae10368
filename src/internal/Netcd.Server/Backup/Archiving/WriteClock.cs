using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Roles;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Proposals;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Says between which times a write was committed, and by which clock.</summary>
/// <remarks>
/// A leader applies the entries of its term at once. Any other entry may be old, as after a restart or a partition: it is only known to be
/// newer than the member's last linearizable read. The times are the system's, since the cluster's clock takes days to correct an hour.
/// </remarks>
/// <param name="node">Reports whether this member leads.</param>
/// <param name="time">The system clock.</param>
/// <param name="firstId">A random number for that clock in this process.</param>
internal sealed class WriteClock(RaftNode node, TimeProvider time, uint firstId)
{
    private const long Never = long.MinValue;

    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(ClockRun.ToleranceMs / 2);

    private readonly SystemClock _clock = new(time, firstId);
    private long _currentAt = Never;

    /// <summary>The Unix time before which the member has applied all that was committed; null if it knows of none. Any thread.</summary>
    public long? CompleteUntilMs => Volatile.Read(ref _currentAt) is not Never and var at
        ? (time.GetUtcNow() - time.GetElapsedTime(at)).ToUnixTimeMilliseconds()
        : null;

    /// <summary>Times an entry that was just applied. Driver thread only.</summary>
    public (long EarliestMs, long LatestMs, uint Clock) Read(Entry entry)
    {
        var (nowMs, clock) = _clock.Read();
        var currentAt = Volatile.Read(ref _currentAt);
        var earliestMs = node.Role == RaftRole.Leader && node.Term == entry.Term ? nowMs
            : currentAt == Never ? 0
            : nowMs - (long)time.GetElapsedTime(currentAt).TotalMilliseconds;
        return (nowMs - earliestMs <= ClockRun.ToleranceMs ? nowMs : earliestMs, nowMs, clock);
    }

    /// <summary>Confirms every second that the member has all committed entries, until it stops.</summary>
    public async Task RunAsync(Proposer proposals, CancellationToken stopping)
    {
        try
        {
            while (true)
            {
                var startedAt = time.GetTimestamp();
                if (await proposals.ConfirmLeadershipAsync(ReadKind.Background, stopping) is null)
                {
                    Volatile.Write(ref _currentAt, startedAt);
                }

                var pause = ReadInterval - time.GetElapsedTime(startedAt);
                await Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, time, stopping);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The member has stopped.
        }
    }
}
