using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server.Backup.Archive;

namespace Netcd.Agent;

/// <summary>Writes the continuous backup of an etcd cluster as its client (decision 91).</summary>
/// <remarks>It has no thread or clock of its own, so tests run it in virtual time.</remarks>
public sealed class BackupAgent : IDisposable
{
    /// <summary>How long the start waits for a member that serves, as during an election.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(5);

    /// <summary>A silent object store fails a request only after most of a minute, in which etcd may compact.</summary>
    private static readonly TimeSpan RecordingDelay = TimeSpan.FromSeconds(1);

    /// <summary>The first request to a sound object store may take seconds, so only a longer wait is logged.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RetryDelayMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StandbyInterval = TimeSpan.FromSeconds(20);

    private readonly AgentContext _agent;
    private readonly SnapshotTaker _taker;
    private readonly OutageRecorder _recorder;
    private readonly ClusterChoice _clusters;
    private (TimelineWriter Timeline, MemberFollower Follower)? _turn;

    /// <summary>Reads the key and opens the folder. It accesses neither etcd nor the object store.</summary>
    /// <exception cref="IOException">A setting is invalid.</exception>
    public BackupAgent(AgentOptions options, TimeProvider time, ILogger logger)
    {
        var archive = ArchiveStore.OpenForWriting(options.Archive, time);
        _agent = new AgentContext(options, archive, new AgentFolder(options.Files, options.DataDirectory), time, logger);
        _taker = new SnapshotTaker(_agent);
        _recorder = new OutageRecorder(_agent, _taker);
        _clusters = new ClusterChoice(_agent);
    }

    /// <summary>How long a stop waits for the last revisions. etcd keeps the others for the next start.</summary>
    public static TimeSpan StopTimeout => TimeSpan.FromSeconds(5);

    /// <summary>Any thread.</summary>
    public AgentStatus Status => _agent.Progress.Read();

    /// <summary>Tries each address, key and right once, so that a mistake shows at the start and not in the night.</summary>
    /// <exception cref="IOException">One of them is wrong. The message is for the operator.</exception>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        var (cluster, dbBytes) = await CheckMembersAsync(triesSnapshot: false, cancellationToken);
        _agent.Folder.RequireRoom(2 * dbBytes);
        try
        {
            await CheckStoreAsync(cluster, cancellationToken);
            await _clusters.FindOwnAsync(cancellationToken);
            if (_agent.Options.HasCredentials)
            {
                await CheckMembersAsync(triesSnapshot: true, cancellationToken); // Last, since a unit repeats a start that fails.
            }
        }
        catch
        {
            await _recorder.StopAsync();
            throw;
        }
    }

    /// <summary>Writes the backup until it is stopped. It reports each failure, and tries again.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        using var abort = new CancellationTokenSource(Timeout.InfiniteTimeSpan, _agent.Time);
        await using var onStop = stopping.Register(() => abort.CancelAfter(StopTimeout));
        while (!stopping.IsCancellationRequested)
        {
            TimeSpan pause;
            try
            {
                pause = await ConnectAsync(stopping, abort.Token);
            }
            catch (Exception failure) // The top of a task. The backup must continue, whatever has happened.
            {
                pause = await RecoverAsync(failure, isStopping: stopping.IsCancellationRequested);
            }

            await Task.Delay(pause, _agent.Time, stopping).ConfigureAwait(AgentContext.IgnoreFailure);
        }

        await _recorder.StopAsync();
        await EndTurnAsync();
    }

    public void Dispose()
    {
        _agent.Archive.Dispose();
        _agent.Folder.Dispose();
    }

    /// <summary>If the folder has worked with that URL, the object store is only down, and the agent must keep following etcd.</summary>
    private async Task CheckStoreAsync(ulong cluster, CancellationToken cancellationToken)
    {
        try
        {
            var probe = _agent.Threads.Run(() => _agent.Archive.Probe(MemberId.None));
            if (await IsPendingAfterAsync(probe, RecordingDelay))
            {
                _recorder.StartQuietly();
            }

            if (await IsPendingAfterAsync(probe, SilenceMax - RecordingDelay))
            {
                AgentLog.AgentStoreIsSilent(_agent.Logger, SilenceMax.TotalSeconds);
                _recorder.Start();
            }

            await probe;
            using var stored = new StoredTimeline(_agent, cancellationToken);
            await _agent.Threads.Run(() => stored.FindEnd(cluster));
        }
        catch (IOException failure) when (failure is not ArchiveException)
        {
            if (_agent.Backlog.Timeline is null)
            {
                throw new IOException($"--backup-url cannot be used: {failure.Message}", failure);
            }

            _recorder.Start();
        }

        async Task<bool> IsPendingAfterAsync(Task call, TimeSpan time)
        {
            await call.WaitAsync(time, _agent.Time, CancellationToken.None).ConfigureAwait(AgentContext.IgnoreFailure);
            return !call.IsCompleted;
        }
    }

    private async Task<(ulong Cluster, long DbBytes)> CheckMembersAsync(bool triesSnapshot, CancellationToken cancellationToken)
    {
        var startedAt = _agent.Time.GetTimestamp();
        while (true)
        {
            var failures = new List<string>();
            for (var tried = 0; tried < _agent.Options.Members.Count; tried++, _clusters.MoveOn())
            {
                try
                {
                    using var etcd = _clusters.Connect();
                    var header = await etcd.ReadAsync(cancellationToken);
                    if (triesSnapshot)
                    {
                        await etcd.ReadSnapshotAsync(cancellationToken).FirstOrDefaultAsync(cancellationToken);
                    }

                    return (header.Cluster, (await etcd.ReadStatusAsync(cancellationToken)).DbBytes);
                }
                catch (EtcdException failure) when (!failure.IsRefusal)
                {
                    failures.Add(failure.Message);
                }
            }

            if (_agent.Time.GetElapsedTime(startedAt) >= StartTimeout)
            {
                throw new IOException($"no member of --endpoints serves the agent: {string.Join("; ", failures)}");
            }

            await Task.Delay(StartTimeout / 5, _agent.Time, cancellationToken);
        }
    }

    /// <summary>Uses one connection for as long as it serves. Returns the pause before the next.</summary>
    private async Task<TimeSpan> ConnectAsync(CancellationToken stopping, CancellationToken cancellationToken)
    {
        using var etcd = _clusters.Connect();
        var cluster = (await etcd.ReadAsync(stopping)).Cluster;
        try
        {
            await _clusters.AcceptAsync(cluster, etcd.Endpoint, stopping);
            await TakeTurnAsync(cluster, stopping);
            await (_turn?.Timeline.LoadAsync(cancellationToken) ?? Task.CompletedTask);
        }
        catch (IOException failure) when (failure is not EtcdException)
        {
            _recorder.Start();
            throw;
        }

        if (_turn is not var (_, follower))
        {
            await _recorder.StopAsync();
            _agent.Backlog.Clear();
            return StandbyInterval;
        }

        using var leaving = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var returning = LeaveForOwnClusterAsync();
        try
        {
            await follower.FollowAsync(etcd, leaving.Token, cancellationToken);
            return RetryDelayMin;
        }
        finally
        {
            leaving.CancelHere();
            await returning.ConfigureAwait(AgentContext.IgnoreFailure);
        }

        async Task LeaveForOwnClusterAsync()
        {
            await _clusters.WaitForOwnAsync(cluster, leaving.Token);
            leaving.CancelHere();
        }
    }

    private async Task TakeTurnAsync(ulong cluster, CancellationToken stopping)
    {
        if (_turn?.Timeline.Turn is { } held && (held.IsLost || held.Cluster != cluster))
        {
            _agent.Progress.OnDisproved();
            await EndTurnAsync();
        }

        if (_turn is null && await AgentTurn.TakeAsync(_agent, cluster, stopping) is { } turn)
        {
            if (_clusters.LeftTimeline is { } left)
            {
                AgentLog.AgentAtOtherCluster(_agent.Logger, $"{cluster:x}", left);
            }

            var timeline = new TimelineWriter(_agent, turn, _clusters.LeftTimeline);
            _turn = (timeline, new MemberFollower(_agent, timeline, _taker, _recorder));
        }

        if (_agent.Progress.SetWriter(_turn is not null) && _turn is null)
        {
            AgentLog.AgentStandsBy(_agent.Logger, $"{cluster:x}");
        }
    }

    private async Task<TimeSpan> RecoverAsync(Exception failure, bool isStopping)
    {
        if (!isStopping)
        {
            _agent.Progress.OnFailed(failure);
        }

        if (failure is EtcdException)
        {
            _clusters.MoveOn();
        }

        if (_turn?.Timeline is { Appender.IsInDoubt: true } timeline)
        {
            await timeline.UnloadAsync();
        }

        return TimeSpan.FromTicks(Math.Clamp(_agent.Progress.FailingFor.Ticks / 4, RetryDelayMin.Ticks, RetryDelayMax.Ticks));
    }

    private async Task EndTurnAsync()
    {
        var timeline = _turn?.Timeline;
        _turn = null;
        await (timeline?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
