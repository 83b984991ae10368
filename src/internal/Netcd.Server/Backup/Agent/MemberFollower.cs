using System.Diagnostics;
using Netcd.Server.Logging;

namespace Netcd.Server.Backup.Agent;

/// <summary>Joins a member's revisions to the timeline, one connection at a time. It decides on gaps and timelines (decision 91).</summary>
/// <remarks>
/// Between two connections, anything may have happened to etcd. So a chain continues only if the member repeats its last revisions, or
/// if a snapshot has the same keys.
/// </remarks>
internal sealed class MemberFollower(AgentContext agent, TimelineWriter timeline, SnapshotTaker taker)
{
    /// <summary>An idle backup records its time so often. After a crash, a restore knows that nothing was written until then.</summary>
    private const long IdleEntryMs = 10 * 60_000;

    private static readonly TimeSpan StatusLagMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StopInterval = TimeSpan.FromMilliseconds(100);

    private long _compactedRevision;
    private bool _needsSnapshot;
    private long? _unsavedSnapshotMs;

    /// <summary>Returns when the agent must connect again at once, or has saved its last revisions.</summary>
    /// <param name="etcd">A member of the turn's cluster.</param>
    /// <param name="stopping">Asks it to save what etcd has now, and to return.</param>
    /// <param name="cancellationToken">Ends it at once.</param>
    public async Task FollowAsync(IEtcdConnection etcd, CancellationToken stopping, CancellationToken cancellationToken)
    {
        agent.Folder.RequireRoom(bytes: 0);
        await timeline.LoadAsync(cancellationToken);
        var (indexBefore, _) = await etcd.ReadStatusAsync(cancellationToken);
        var header = await etcd.ReadAsync(cancellationToken);
        var raft = RaftCount.Of(header, indexBefore);
        if (await FindRestoreAsync(etcd, header, cancellationToken) is { } evidence)
        {
            await timeline.LeaveAsync(evidence);
        }

        // A lower term proves nothing: a member that has caught up by a Raft snapshot reports its old one until the next entry.
        var overlap = header.Term < timeline.End?.Raft.Term ? null : FindOverlap(header.Revision);
        if (overlap is null && taker.Pause > TimeSpan.Zero)
        {
            throw new IOException($"the agent needs another snapshot, and waits {Math.Ceiling(taker.Pause.TotalSeconds)} s to spare etcd.");
        }

        // The watch begins before the snapshot, so it has nothing to catch up on afterwards.
        var position = overlap - 1 ?? header.Revision;
        await using var feed = new RevisionFeed(etcd, header, position, agent, cancellationToken);
        try
        {
            if (overlap is not null || await JoinBySnapshotAsync(etcd, header.Revision, raft, cancellationToken))
            {
                await ReadFeedAsync(etcd, feed, position, stopping, cancellationToken);
            }
        }
        catch (EtcdException ended) when (ended.NeedsSnapshot || ended.CompactedRevision > Math.Max(_compactedRevision, 0))
        {
            _needsSnapshot |= ended.NeedsSnapshot;
            _compactedRevision = Math.Max(_compactedRevision, ended.CompactedRevision);
        }
    }

    /// <summary>Returns the proof that the member's history is not the timeline's, as a clause; null if there is none.</summary>
    private async Task<string?> FindRestoreAsync(IEtcdConnection etcd, EtcdHeader header, CancellationToken cancellationToken)
    {
        if (timeline.End is not var (revision, known))
        {
            return null;
        }

        if (header.Revision < revision)
        {
            return $"its revision has gone back from {revision} to {header.Revision}";
        }

        if (!await IsBelowAsync())
        {
            return null;
        }

        await Task.Delay(StatusLagMax, agent.Time, cancellationToken); // A member may report an index just after it has applied it.
        return await IsBelowAsync() ? "its Raft log has begun again" : null;

        async Task<bool> IsBelowAsync() =>
            RaftCount.Of(header, (await etcd.ReadStatusAsync(cancellationToken)).RaftIndex).IndexOverRevision < known.IndexOverRevision;
    }

    /// <summary>Returns where a watch must start to repeat some of the replica's revisions; null if it takes a snapshot.</summary>
    private long? FindOverlap(long etcdRevision)
    {
        if (_needsSnapshot || timeline.Appender?.Replica is not { } replica
            || etcdRevision - replica.Revision > agent.Options.WatchedRevisionsMax)
        {
            return null;
        }

        // Older etcds drop the deletions of the compacted revision itself. An empty store is the start of every history.
        var compacted = Math.Max(_compactedRevision, replica.Store.CompactedRevision);
        var start = Math.Max(replica.FindOverlap(), compacted + 1);
        if (compacted > 1 && start == compacted + 1 && replica.Revision - start + 1 < agent.Options.OverlapRevisions / 4)
        {
            return null; // A few equal writes, such as heartbeats, may follow a difference that etcd has compacted.
        }

        return start <= replica.Revision || (replica.Revision == 1 && start == 2) ? start : null;
    }

    /// <summary>Brings the timeline to a revision, or beyond it. Returns false if the agent must connect again.</summary>
    private async Task<bool> JoinBySnapshotAsync(IEtcdConnection etcd, long revision, RaftCount raft, CancellationToken cancellationToken)
    {
        using var missed = new ArrivalQueue(agent.Folder);
        var old = timeline.Appender?.Replica;
        var purpose = old is null ? "for a new base" : $"for what has happened since revision {old.Revision}";
        using (var snapshot = await taker.TakeAsync(etcd, copies: old is null ? 2 : 1, purpose, cancellationToken))
        {
            if (snapshot.Revision < revision)
            {
                throw new EtcdException($"the snapshot from {etcd.Endpoint} lacks revision {revision}");
            }

            (_needsSnapshot, _compactedRevision) = (false, snapshot.CompactedRevision);
            if (old is not null && await agent.Threads.CallAsync(() => snapshot.FindDifference(old.Store, old.Revision, cancellationToken))
                is { } difference)
            {
                await timeline.LeaveAsync(difference);
            }
            else if (old is not null && !await agent.Threads.CallAsync(() => snapshot.TryQueue(old.Revision, revision, missed)))
            {
                await timeline.EndChainAsync(snapshot.CompactedRevision > old.Revision
                    ? $"etcd has compacted its revisions up to {snapshot.CompactedRevision}."
                    : "One of those revisions is missing in etcd, or too large for the backup.");
            }

            if (timeline.Appender is null)
            {
                await BeginChainAsync(snapshot, raft);
                return true;
            }
        }

        taker.ShortenPause();

        var reader = new QueueReader(missed, old!, old!.Revision); // The chain continues, so it has a replica.
        QueueOutcome outcome;
        do
        {
            outcome = await SaveNextAsync(reader, mayCompact: true, cancellationToken);
        }
        while (outcome == QueueOutcome.Full);

        return await AcceptAsync(outcome, reader, etcd);
    }

    private async Task ReadFeedAsync(
        IEtcdConnection etcd, RevisionFeed feed, long position, CancellationToken stopping, CancellationToken cancellationToken)
    {
        var appender = timeline.Appender!; // An overlap or a snapshot has led here.
        var reader = new QueueReader(feed.Queue, appender.Replica, position);
        await using var check = new SnapshotCheck(agent, taker, etcd, cancellationToken);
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
            await PublishAsync(appender, reader.Confirmed, isLast, cancellationToken);
            var mayCheck = reader.Confirmed is not null && _unsavedSnapshotMs is null && !hasEnded;
            if (isLast || (await check.StepAsync(appender.Replica, mayCheck) is var (snapshot, difference)
                && !await AcceptAsync(snapshot, difference, etcd)))
            {
                return;
            }

            if (outcome == QueueOutcome.Empty)
            {
                await (hasEnded ? feed.Completion : WaitAsync(appender, feed, stopping, cancellationToken));
            }
        }
    }

    /// <summary>Applies and uploads up to one segment.</summary>
    private async Task<QueueOutcome> SaveNextAsync(QueueReader reader, bool mayCompact, CancellationToken cancellationToken)
    {
        var appender = timeline.Appender!; // The reader is that of its replica.
        appender.IsInDoubt = true;
        var outcome = await agent.Threads.CallAsync(() =>
        {
            var read = reader.Read();
            if (mayCompact && read is QueueOutcome.Empty or QueueOutcome.Full && reader.Position == appender.Replica.Revision)
            {
                appender.Replica.CompactIfDue();
            }

            return read;
        });
        await appender.SaveAsync(cancellationToken);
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
        switch (outcome)
        {
            case QueueOutcome.Empty or QueueOutcome.Full:
                return true;
            case QueueOutcome.Skipped:
                _needsSnapshot = true;
                return false;
            case QueueOutcome.OtherHistory:
                await timeline.LeaveAsync($"it has other changes at revision {reader.Position + 1}");
                return false;
            case QueueOutcome.Differs:
                ReportDifference(etcd, $"revision {reader.Position + 1} has another result");
                await timeline.EndChainAsync("The backup has differed from etcd.");
                return false;
            default:
                throw new UnreachableException($"{outcome} has no conclusion.");
        }
    }

    /// <summary>Takes the users of a daily snapshot, and disposes of it. Returns false if it has become a new chain's base.</summary>
    private async Task<bool> AcceptAsync(EtcdSnapshot snapshot, string? difference, IEtcdConnection etcd)
    {
        using var owned = snapshot;
        var appender = timeline.Appender!; // The snapshot was compared with its replica.
        var replica = appender.Replica;
        if (difference is not null)
        {
            ReportDifference(etcd, difference);
        }
        else
        {
            MemberLog.AgentCompared(agent.Logger, snapshot.Revision);
            var time = snapshot.Time.Ms > replica.LastTime.Ms ? snapshot.Time : replica.LastTime;
            appender.IsInDoubt = true;
            if (snapshot.StorageVersion == replica.StorageVersion
                && await agent.Threads.CallAsync(() => replica.TrySetUsers(snapshot.Users, time)))
            {
                appender.IsInDoubt = false;
                _unsavedSnapshotMs = snapshot.Time.Ms;
                taker.ShortenPause();
                return true;
            }
        }

        await timeline.EndChainAsync(gapReason: null);
        await BeginChainAsync(snapshot, replica.Raft);
        return false;
    }

    private void ReportDifference(IEtcdConnection etcd, string difference)
    {
        MemberLog.AgentDiffers(agent.Logger, etcd.Endpoint, difference);
        agent.Progress.Update(static status => status with { Differences = status.Differences + 1 });
        agent.Progress.OnDisproved();
    }

    private async Task BeginChainAsync(EtcdSnapshot snapshot, RaftCount raft)
    {
        await timeline.BeginChainAsync(snapshot, raft);
        _compactedRevision = snapshot.CompactedRevision;
        _unsavedSnapshotMs = snapshot.Time.Ms;
    }

    /// <summary>Reports what the last upload has made restorable. Without a base, that is nothing.</summary>
    private async Task PublishAsync(ChainAppender appender, Confirmation? read, bool isLast, CancellationToken cancellationToken)
    {
        if (appender.Chain.Base is null || read is null)
        {
            return;
        }

        if (read.Revision == appender.Replica.Revision && read.Time.Ms - appender.Replica.LastTime.Ms > (isLast ? 0 : IdleEntryMs))
        {
            appender.Replica.AddEmpty(read.Time);
            await appender.SaveAsync(cancellationToken);
        }

        agent.Progress.OnSaved(appender.Chain.Name, appender.Chain.Head.Last, read);
        if (_unsavedSnapshotMs is { } timeMs)
        {
            taker.MarkUsed(timeMs);
            _unsavedSnapshotMs = null;
        }
    }

    private async Task WaitAsync(ChainAppender appender, RevisionFeed feed, CancellationToken stopping, CancellationToken cancellationToken)
    {
        var pause = stopping.IsCancellationRequested
            ? PauseAsync(StopInterval, cancellationToken)
            : PauseAsync(agent.Options.Archive.UploadInterval, stopping);
        await Task.WhenAny(pause, feed.Completion, appender.Job.IsCompleted ? pause : appender.Job);
        cancellationToken.ThrowIfCancellationRequested();

        async Task PauseAsync(TimeSpan time, CancellationToken end) =>
            await Task.Delay(time, agent.Time, end).ConfigureAwait(AgentContext.IgnoreFailure);
    }
}
