using Netcd.Raft.Roles;
using Netcd.Server.Driver;

namespace Netcd.Server.Corruption;

/// <summary>Starts the recurring comparisons with other members when they are due. Driver thread only.</summary>
internal sealed class CorruptionMonitor
{
    /// <summary>The comparison with etcd pauses for this many times its duration, since a hash delays etcd's writes.</summary>
    private const int EtcdPauseFactor = 200;

    private static readonly TimeSpan EtcdPauseMin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan EtcdPauseMax = TimeSpan.FromHours(1);

    private readonly List<Job> _jobs = [];
    private readonly RaftProgress _progress;
    private readonly TimeProvider _time;
    private readonly CancellationToken _stopping;

    public CorruptionMonitor(SharedComponents shared, KeyHashes own)
    {
        (_progress, _time, _stopping) = (shared.Progress, shared.Time, shared.Lifetime.Stopping);
        var (store, options) = (shared.State.Revisions, shared.Options.CorruptionChecks);
        var peers = new PeerHashes(shared.Membership, shared.Inquiry);
        Checks = new CorruptionChecks(shared.Membership, store, own, peers, shared.Proposals, shared.Options.RequestTimeout, shared.Logger);
        Etcds = new EtcdHashComparison(
            shared.Membership, shared.PeerCapabilities, shared.Peers, store, own, peers, shared.Proposals, shared.Logger);
        if (!shared.Directory.KeepsV3Data)
        {
            return;
        }

        Add(Etcds.RunAsync, PauseForEtcd, needsLeadership: false);
        if (options.PeriodicInterval is { } periodic)
        {
            MemberLog.PeriodicCheckEnabled(shared.Logger);
            Add(Checks.CheckNewestAsync, _ => periodic, needsLeadership: true);
        }

        if (options.CompactionInterval is { } compaction)
        {
            Add(Checks.CheckCompactionsAsync, _ => compaction, needsLeadership: true);
        }
    }

    public CorruptionChecks Checks { get; }

    public EtcdHashComparison Etcds { get; }

    /// <summary>Call it on each tick.</summary>
    public void Tick()
    {
        foreach (var job in _jobs)
        {
            if (job.Run.IsCompleted && _time.GetElapsedTime(job.FinishedAt) >= job.PauseAfter(job.Duration)
                && (!job.NeedsLeadership || _progress.Role == RaftRole.Leader))
            {
                job.Run = RunAsync(job);
            }
        }
    }

    private static TimeSpan PauseForEtcd(TimeSpan duration) =>
        TimeSpan.FromTicks(Math.Clamp(duration.Ticks * EtcdPauseFactor, EtcdPauseMin.Ticks, EtcdPauseMax.Ticks));

    private void Add(Func<CancellationToken, Task> check, Func<TimeSpan, TimeSpan> pauseAfter, bool needsLeadership) =>
        _jobs.Add(new Job(check, pauseAfter, needsLeadership) { FinishedAt = _time.GetTimestamp() });

    private async Task RunAsync(Job job)
    {
        var startedAt = _time.GetTimestamp();
        try
        {
            await job.Check(_stopping);
        }
        catch (OperationCanceledException)
        {
            // This member is stopping.
        }
        finally
        {
            (job.FinishedAt, job.Duration) = (_time.GetTimestamp(), _time.GetElapsedTime(startedAt));
        }
    }

    private sealed record Job(Func<CancellationToken, Task> Check, Func<TimeSpan, TimeSpan> PauseAfter, bool NeedsLeadership)
    {
        public Task Run { get; set; } = Task.CompletedTask;

        public long FinishedAt { get; set; }

        public TimeSpan Duration { get; set; }
    }
}
