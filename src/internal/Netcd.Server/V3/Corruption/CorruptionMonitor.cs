using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Scheduling;

namespace Netcd.Server.V3.Corruption;

/// <summary>Starts the recurring comparisons with other members when they are due. Driver thread only.</summary>
internal sealed class CorruptionMonitor
{
    private const long EtcdPauseSecondsMin = 10;

    private readonly List<Job> _jobs = [];
    private readonly StateComparison _states;
    private readonly RaftProgress _progress;
    private readonly TimeProvider _time;
    private readonly CancellationToken _stopping;

    /// <param name="options">Which checks recur, and how often.</param>
    /// <param name="settings">Has those of the other members, so that the checks go on whoever leads.</param>
    /// <param name="checks">Compares hashes as the leader.</param>
    /// <param name="hashes">Compares hashes without a flag.</param>
    /// <param name="states">Compares samples with the netcds among the members.</param>
    /// <param name="store">The v3 store; null if the member keeps no v3 data, and so checks nothing.</param>
    /// <param name="progress">Reports whether this member is the leader.</param>
    /// <param name="time">Measures the intervals.</param>
    /// <param name="logger">Logs that the periodic check is on.</param>
    /// <param name="stopping">Cancels the running checks.</param>
    public CorruptionMonitor(
        CorruptionCheckOptions options,
        PeerSettings settings,
        CorruptionChecks checks,
        HashComparison hashes,
        StateComparison states,
        MvccReader? store,
        RaftProgress progress,
        TimeProvider time,
        ILogger logger,
        CancellationToken stopping)
    {
        (Hashes, _states, _progress, _time, _stopping) = (hashes, states, progress, time, stopping);
        if (store is null)
        {
            return;
        }

        Add("comparison of states", states.RunAsync, static () => StateComparison.Pause, needsLeadership: false);
        Add("comparison of hashes", hashes.RunAsync, () => PauseForEtcd(store.ReadSize().Bytes), needsLeadership: false);
        Add(
            "corruption check", checks.CheckNewestAsync, () => settings.Safer.PeriodicCheckInterval ?? options.PeriodicInterval,
            needsLeadership: true);
        Add(
            "compaction check", checks.CheckCompactionsAsync, () => settings.Safer.CompactionCheckInterval ?? options.CompactionInterval,
            needsLeadership: true);
        if (options.PeriodicInterval is not null)
        {
            MemberLog.PeriodicCheckEnabled(logger);
        }

        void Add(string name, Func<CancellationToken, Task> check, Func<TimeSpan?> pause, bool needsLeadership) => _jobs.Add(
            new Job(new(name, JobFailure.IsLogged, time, logger), check, pause, needsLeadership) { FinishedAt = time.GetTimestamp() });
    }

    public HashComparison Hashes { get; }

    /// <summary>Whether a peer's hash or sample differed at the last comparison; null if there was none. Thread-safe.</summary>
    public bool? Differs(MemberId peer)
    {
        var byHash = Hashes.Differs(peer);
        return byHash == true ? true : _states.Differs(peer) ?? byHash;
    }

    /// <summary>Call it on each tick.</summary>
    public void Tick()
    {
        foreach (var job in _jobs)
        {
            if (job.Run.CanStart() && _time.GetElapsedTime(job.FinishedAt) >= job.Pause()
                && (!job.NeedsLeadership || _progress.Role == RaftRole.Leader))
            {
                job.Run.Start(() => RunAsync(job));
            }
        }
    }

    /// <summary>A second per MiB, since etcd reads all its data for a hash and delays its commits meanwhile.</summary>
    private static TimeSpan PauseForEtcd(long dataBytes) => TimeSpan.FromSeconds(Math.Max(dataBytes >> 20, EtcdPauseSecondsMin));

    private async Task RunAsync(Job job)
    {
        try
        {
            await job.Check(_stopping);
        }
        finally
        {
            job.FinishedAt = _time.GetTimestamp();
        }
    }

    /// <summary>A check, which is off while its pause is null.</summary>
    private sealed record Job(BackgroundJob Run, Func<CancellationToken, Task> Check, Func<TimeSpan?> Pause, bool NeedsLeadership)
    {
        public long FinishedAt { get; set; }
    }
}
