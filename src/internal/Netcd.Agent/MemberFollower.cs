using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;

namespace Netcd.Agent;

/// <summary>Joins a member's revisions to the timeline, one connection at a time. It acts on each <see cref="Resumption"/>.</summary>
/// <remarks>
/// Between two connections, anything may have happened to etcd. So a chain continues only if the member repeats its last revisions, or
/// if a snapshot has the same keys.
/// </remarks>
internal sealed class MemberFollower(AgentContext agent, TimelineWriter timeline, SnapshotTaker taker, OutageRecorder recorder)
{
    /// <summary>An idle backup records its time so often. After a crash, a restore knows that nothing was written until then.</summary>
    private const long IdleEntryMs = 10 * 60_000;

    private static readonly TimeSpan StatusLagMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StopInterval = TimeSpan.FromMilliseconds(100);

    private readonly UsersWatch _users = new(agent, taker);
    private readonly SecondOpinion _opinion = new(agent);
    private readonly V2KeysProbe _v2 = new(agent);
    private readonly HeartbeatWriter _heartbeats = new(agent.Archive, agent.Threads, agent.Time);
    private Task _feeding = Task.CompletedTask;
    private MemberFacts _member;
    private (long TimeMs, UsersVersion? Users)? _unsavedSnapshot;

    /// <summary>Returns when the agent must connect again at once, or has saved its last revisions.</summary>
    /// <param name="etcd">A member of the turn's cluster.</param>
    /// <param name="stopping">Asks it to save what etcd has now, and to return.</param>
    /// <param name="cancellationToken">Ends it at once.</param>
    public async Task FollowAsync(IEtcdConnection etcd, CancellationToken stopping, CancellationToken cancellationToken)
    {
        agent.Folder.RequireRoom(bytes: 0);
        await SaveBacklogAsync(cancellationToken);
        var indexBefore = (await etcd.ReadStatusAsync(cancellationToken)).RaftIndex;
        var header = await etcd.ReadAsync(cancellationToken);
        _member = _member with { Header = header };
        var overlap = await ActAsync(await DecideAsync(etcd, cancellationToken), etcd) is Resumption.Watch(var from) ? from : (long?)null;
        if (overlap is null && taker.Pause > TimeSpan.Zero)
        {
            throw new SnapshotPauseException(taker.Pause);
        }

        // The watch begins before the snapshot, so it has nothing to catch up on afterwards.
        agent.Backlog.Clear();
        var missed = overlap is null && timeline.Appender is { Replica: var old } ? agent.Backlog.Begin(old.Revision) : null;
        var position = overlap - 1 ?? header.Revision;
        await using var feed = new RevisionFeed(etcd, header, agent.Backlog.Begin(position), agent, cancellationToken);
        _feeding = feed.Completion;
        try
        {
            if (overlap is not null || await JoinBySnapshotAsync(etcd, header, indexBefore, missed, cancellationToken))
            {
                agent.Backlog.Bind(timeline.Appender!.Chain.Name); // An overlap or a snapshot has led here.
                await ReadFeedAsync(etcd, feed, position, stopping, cancellationToken);
            }
        }
        catch (EtcdException ended) when (ended.NeedsSnapshot || ended.CompactedRevision > Math.Max(_member.CompactedRevision, 0))
        {
            _member = _member.After(ended);
        }
    }

    /// <summary>Uploads what earlier connections have left, and what the recorder adds meanwhile. That has stopped on return.</summary>
    private async Task SaveBacklogAsync(CancellationToken cancellationToken)
    {
        do
        {
            foreach (var queue in agent.Backlog.Queues)
            {
                if (timeline.Appender is not { Chain.Name: var chain } appender || agent.Backlog.Timeline != (chain.Cluster, chain.History))
                {
                    break;
                }

                var position = queue.Rewind();
                var outcome = position > appender.Replica.Revision ? QueueOutcome.Skipped
                    : await SaveAllAsync(new QueueReader(queue, appender.Replica, position), cancellationToken);
                if (outcome is QueueOutcome.OtherHistory or QueueOutcome.Differs)
                {
                    // The member that is there now decides. The replica may have applied the revision that differs.
                    agent.Backlog.Unbind();
                    await timeline.UnloadAsync();
                    await timeline.LoadAsync(cancellationToken);
                }
            }
        }
        while (await recorder.StopAsync());
    }

    /// <summary>Asks the member only for the facts that can still change the decision.</summary>
    private async Task<Resumption> DecideAsync(IEtcdConnection etcd, CancellationToken cancellationToken)
    {
        var end = timeline.End;
        var compacted = Math.Max(_member.CompactedRevision, timeline.Appender?.Replica.Store.CompactedRevision ?? 0);
        var member = _member with { CompactedRevision = compacted };
        if (end is not null && Resumption.Decide(end, member) is not Resumption.NewTimeline)
        {
            member = member with { RaftIndex = (await etcd.ReadStatusAsync(cancellationToken)).RaftIndex };
            if (Resumption.Decide(end, member) is Resumption.NewTimeline)
            {
                await Task.Delay(StatusLagMax, agent.Time, cancellationToken); // A member may report an index just after applying it.
                member = member with { RaftIndex = (await etcd.ReadStatusAsync(cancellationToken)).RaftIndex };
            }
        }

        return await WatchCost.DecideAsync(etcd, end, member, agent, cancellationToken);
    }

    /// <summary>Ends the chain or the timeline if a decision says so, and returns the decision.</summary>
    private async Task<Resumption> ActAsync(Resumption next, IEtcdConnection etcd)
    {
        await (next switch
        {
            Resumption.NewTimeline(var evidence, var isProven) => LeaveAsync(etcd, evidence, isProven),
            Resumption.NewChain(var reason) => timeline.EndChainAsync(reason),
            Resumption.OtherCluster => throw new EtcdException($"{etcd.Endpoint} leads to another cluster"),
            Resumption.Watch or Resumption.BySnapshot or Resumption.SameChain => Task.CompletedTask,
        });
        return next;
    }

    /// <summary>Brings the timeline to a header's revision, or beyond it. Returns false if the agent must connect again.</summary>
    private async Task<bool> JoinBySnapshotAsync(
        IEtcdConnection etcd, EtcdHeader header, ulong indexBefore, ArrivalQueue? missed, CancellationToken cancellationToken)
    {
        var old = timeline.Appender?.Replica;
        var purpose = old is null ? "for a new base" : $"for what has happened since revision {old.Revision}";
        using (var snapshot = await taker.TakeAsync(etcd, copies: old is null ? 2 : 1, purpose, cancellationToken))
        {
            if (snapshot.Revision < header.Revision)
            {
                throw new EtcdException($"the snapshot from {etcd.Endpoint} lacks revision {header.Revision}");
            }

            _member = _member with { NeedsSnapshot = false, CompactedRevision = snapshot.CompactedRevision };
            if (old is not null && missed is not null)
            {
                var difference = await agent.Threads.CallAsync(() => snapshot.FindDifference(old.Store, old.Revision, cancellationToken));
                if (difference is null)
                {
                    _opinion.OnAgreement();
                }

                var hasAllLater = difference is null && await agent.Threads.CallAsync(() => snapshot.TryQueue(header.Revision, missed));
                await ActAsync(Resumption.Decide(timeline.End, _member with { Snapshot = (difference, hasAllLater) }), etcd);
            }

            if (timeline.Appender is null)
            {
                agent.Backlog.Delete(missed);
                await BeginChainAsync(snapshot, RaftCount.Of(header, indexBefore));
                return true;
            }
        }

        taker.ShortenPause();
        agent.Backlog.Bind(timeline.Appender.Chain.Name);
        var reader = new QueueReader(missed!, old!, old!.Revision); // The chain continues, so it has a replica.
        return await AcceptAsync(await SaveAllAsync(reader, cancellationToken), reader, etcd);
    }

    /// <summary>Ends the timeline because a member has other keys, unless another member may show that this one is damaged.</summary>
    private async Task LeaveAsync(IEtcdConnection etcd, string difference, bool isProven)
    {
        agent.Backlog.Unbind();
        agent.Progress.OnDisproved();
        if (!isProven && _opinion.Suspect(etcd.Endpoint, difference, mayBeRestore: true) is { } suspicion)
        {
            _member = _member with { NeedsSnapshot = true };
            taker.ShortenPause();
            throw suspicion;
        }

        await timeline.LeaveAsync(difference);
    }

    private async Task ReadFeedAsync(
        IEtcdConnection etcd, RevisionFeed feed, long position, CancellationToken stopping, CancellationToken cancellationToken)
    {
        var appender = timeline.Appender!; // An overlap or a snapshot has led here.
        var reader = new QueueReader(feed.Queue, appender.Replica, position);
        await using var check = new SnapshotCheck(agent, taker, _users, etcd, cancellationToken);
        for (long? stoppedAt = null; ;)
        {
            var hasEnded = feed.Completion.IsCompleted;
            var outcome = await SaveNextAsync(reader, mayCompact: !check.IsRunning, cancellationToken);
            if (outcome is not (QueueOutcome.Empty or QueueOutcome.Full))
            {
                await check.StopAsync(); // It reads the replica.
                await AcceptAsync(outcome, reader, etcd);
                return;
            }

            stoppedAt ??= stopping.IsCancellationRequested ? agent.Time.GetTimestamp() : null;
            var isLast = reader.Confirmed?.StartedAt >= stoppedAt && appender.Chain.Base is not null;
            await PublishAsync(etcd, appender, reader.Confirmed, isLast, cancellationToken);
            var mayCheck = reader.Confirmed is not null && _unsavedSnapshot is null && !hasEnded;
            if (isLast || (await check.StepAsync(appender, mayCheck) is { } result && !await AcceptAsync(result, etcd)))
            {
                return;
            }

            if (outcome == QueueOutcome.Empty)
            {
                await (hasEnded ? feed.Completion : WaitAsync(appender, feed, stopping, cancellationToken));
            }
        }
    }

    private async Task<QueueOutcome> SaveAllAsync(QueueReader reader, CancellationToken cancellationToken)
    {
        QueueOutcome outcome;
        do
        {
            outcome = await SaveNextAsync(reader, mayCompact: true, cancellationToken);
        }
        while (outcome == QueueOutcome.Full);

        return outcome;
    }

    /// <summary>While the feed runs, it fills the backlog itself.</summary>
    private void OnSaveFailed()
    {
        if (_feeding.IsCompleted)
        {
            recorder.Start();
        }
    }

    /// <summary>Applies and uploads up to one segment.</summary>
    private async Task<QueueOutcome> SaveNextAsync(QueueReader reader, bool mayCompact, CancellationToken cancellationToken)
    {
        var appender = timeline.Appender!; // The reader is that of its replica.
        appender.IsInDoubt = true;
        var outcome = await agent.Threads.CallAsync(() =>
        {
            reader.Queue.DropTaken(); // The last step has uploaded those.
            agent.Folder.RequireRoom(bytes: 0);
            var read = reader.Read();
            if (mayCompact && read is QueueOutcome.Empty or QueueOutcome.Full && reader.Position == appender.Replica.Revision)
            {
                appender.Replica.CompactIfDue();
            }

            return read;
        });
        await appender.SaveAsync(OnSaveFailed, cancellationToken);
        if (outcome != QueueOutcome.Differs)
        {
            await appender.TendAsync();
        }

        appender.IsInDoubt = false;
        return outcome;
    }

    /// <summary>Draws the conclusion from a revision that does not fit. Returns true if there is none.</summary>
    private async Task<bool> AcceptAsync(QueueOutcome outcome, QueueReader reader, IEtcdConnection etcd)
    {
        if (outcome == QueueOutcome.Differs)
        {
            agent.Backlog.Unbind();
            _opinion.Report(etcd.Endpoint, $"revision {reader.Position + 1} has another result");
        }

        var next = await ActAsync(Resumption.Decide(timeline.End, _member with { Watched = (outcome, reader.Position + 1) }), etcd);
        _member = _member with { NeedsSnapshot = _member.NeedsSnapshot || next is Resumption.BySnapshot };
        return next is Resumption.SameChain;
    }

    /// <summary>Takes the users of a snapshot, and disposes of it. Returns false if it has become a new chain's base.</summary>
    private async Task<bool> AcceptAsync(CheckedSnapshot result, IEtcdConnection etcd)
    {
        using var snapshot = result.Snapshot;
        var appender = timeline.Appender!; // The snapshot was compared with its replica.
        var replica = appender.Replica;
        if (result.Verification is { } verification)
        {
            await appender.RecordAsync(verification, snapshot.Revision);
        }

        if (result.Difference is not { } difference)
        {
            AgentLog.AgentCompared(agent.Logger, snapshot.Revision);
            _opinion.OnAgreement();
            var time = snapshot.Time.Ms > replica.LastTime.Ms ? snapshot.Time : replica.LastTime;
            appender.IsInDoubt = true;
            if (!result.IsBackupDamaged && snapshot.StorageVersion == replica.StorageVersion
                && await agent.Threads.CallAsync(() => replica.TrySetUsers(snapshot.Users, time)))
            {
                appender.IsInDoubt = false;
                _unsavedSnapshot = (snapshot.Time.Ms, snapshot.UsersVersion);
                taker.ShortenPause();
                return true;
            }
        }
        else if (_opinion.Suspect(etcd.Endpoint, difference, mayBeRestore: false) is { } suspicion)
        {
            throw suspicion; // The snapshot stays due, and the next member sends it.
        }

        agent.Backlog.Unbind();
        await timeline.EndChainAsync(gapReason: null);
        await BeginChainAsync(snapshot, replica.Raft);
        return false;
    }

    private async Task BeginChainAsync(EtcdSnapshot snapshot, RaftCount raft)
    {
        await timeline.BeginChainAsync(snapshot, raft);
        _member = _member with { CompactedRevision = snapshot.CompactedRevision };
        _unsavedSnapshot = (snapshot.Time.Ms, snapshot.UsersVersion);
    }

    /// <summary>Reports what the last upload has made restorable. Without a base, that is nothing.</summary>
    private async Task PublishAsync(
        IEtcdConnection etcd, ChainAppender appender, Confirmation? read, bool isLast, CancellationToken cancellationToken)
    {
        if (appender.Chain.Base is null || read is null)
        {
            return;
        }

        if (read.Revision == appender.Replica.Revision && read.Time.Ms - appender.Replica.LastTime.Ms > (isLast ? 0 : IdleEntryMs))
        {
            appender.Replica.AddEmpty(read.Time);
            await appender.SaveAsync(OnSaveFailed, cancellationToken);
        }

        agent.Progress.OnSaved(appender.Chain.Name, appender.Chain.Head.Last, read);
        if (_unsavedSnapshot is var (timeMs, users))
        {
            taker.MarkUsed(timeMs, users);
            _unsavedSnapshot = null;
            _heartbeats.Hurry();
        }

        if (_heartbeats.IsDue && agent.Progress.Read() is { Problem: null } status)
        {
            await _heartbeats.StoreAsync(new Heartbeat(appender.Chain.Name, appender.Chain.Head.Last.Id.Index, read.Time.Ms)
            {
                UsersMs = status.UsersMs,
                Failure = status.Archive.SnapshotFailure ?? "",
                LacksV2Keys = await _v2.HasKeysAsync(etcd, cancellationToken),
            });
        }
    }

    private async Task WaitAsync(ChainAppender appender, RevisionFeed feed, CancellationToken stopping, CancellationToken cancellationToken)
    {
        var pause = PauseAsync();
        await Task.WhenAny(pause, feed.Completion, appender.Job.IsCompleted ? pause : appender.Job);
        cancellationToken.ThrowIfCancellationRequested();

        // A canceled delay would end WhenAny through the thread pool, which a test in virtual time does not control.
        async Task PauseAsync() => await (stopping.IsCancellationRequested
            ? Task.Delay(StopInterval, agent.Time, cancellationToken)
            : Task.Delay(agent.Options.Archive.UploadInterval, agent.Time, stopping)).ConfigureAwait(AgentContext.IgnoreFailure);
    }
}
