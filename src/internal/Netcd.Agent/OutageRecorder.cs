namespace Netcd.Agent;

/// <summary>Keeps adding etcd's revisions to the backlog while the object store is down, and the follower cannot connect.</summary>
/// <remarks>It ends no chain, and needs no replica. Each queue repeats some revisions, which the follower compares later.</remarks>
internal sealed class OutageRecorder(AgentContext agent, SnapshotTaker taker)
{
    /// <summary>Without a replica, their size is not known.</summary>
    private const long OverlapRevisions = 4;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private (CancellationTokenSource End, Task Task)? _running;
    private MemberFacts _member;
    private bool _hasLogged;

    /// <summary>Starts it after a failure of the object store, and logs that once.</summary>
    public void Start()
    {
        StartQuietly();
        if (_running is not null && !_hasLogged)
        {
            AgentLog.AgentRecords(agent.Logger, agent.Folder.Path);
            _hasLogged = true;
        }
    }

    /// <summary>Starts it, unless it runs, or the backlog continues no timeline. The object store may only be slow.</summary>
    public void StartQuietly()
    {
        if (_running is null && agent.Backlog.Timeline is var (cluster, _))
        {
            _hasLogged = false;
            _member = default;
            var end = new CancellationTokenSource();
            _running = (end, RunAsync(cluster, end.Token));
        }
    }

    /// <summary>Returns whether it has run.</summary>
    public async Task<bool> StopAsync()
    {
        if (_running is not var (end, task))
        {
            return false;
        }

        _running = null;
        using (end)
        {
            end.CancelHere();
            await task.ConfigureAwait(AgentContext.IgnoreFailure);
        }

        return true;
    }

    private async Task RunAsync(ulong cluster, CancellationToken cancellationToken)
    {
        for (var member = 0; ; member = (member + 1) % agent.Options.Members.Count)
        {
            try
            {
                using var etcd = agent.Options.Members[member]();
                if (!await RecordAsync(etcd, cluster, cancellationToken))
                {
                    return;
                }
            }
            catch (IOException failure)
            {
                _member = failure is EtcdException ofEtcd ? _member.After(ofEtcd) : _member;
            }

            await Task.Delay(RetryDelay, agent.Time, cancellationToken);
        }
    }

    /// <summary>Follows one member until it fails. Returns false if the backlog cannot be continued without a gap.</summary>
    private async Task<bool> RecordAsync(IEtcdConnection etcd, ulong cluster, CancellationToken cancellationToken)
    {
        agent.Folder.RequireRoom(bytes: 0);
        var header = await etcd.ReadAsync(cancellationToken);
        var member = _member with { Header = header, RaftIndex = (await etcd.ReadStatusAsync(cancellationToken)).RaftIndex };
        var (last, known) = agent.Backlog.End;
        var position = Math.Max(last - OverlapRevisions, Math.Max(member.CompactedRevision, 1));
        var end = new BackupEnd(cluster, last, known, Overlap: (position + 1, CountMin: 0));
        var next = await WatchCost.DecideAsync(etcd, end, member, agent, cancellationToken);
        if (next is not (Resumption.Watch or Resumption.BySnapshot(MayBeRestored: false)))
        {
            return true; // etcd may have been restored, which only the follower can judge.
        }

        var watches = next is Resumption.Watch;
        if (position > last || (!watches && taker.Pause > TimeSpan.Zero))
        {
            return position <= last; // A pause ends, but what etcd has compacted does not return.
        }

        // The watch begins before the snapshot, so it has nothing to catch up on afterwards.
        var missed = watches ? null : agent.Backlog.Begin(position);
        var queue = agent.Backlog.Begin(watches ? position : header.Revision);
        var isConnected = watches;
        try
        {
            await using var feed = new RevisionFeed(etcd, header, queue, agent, cancellationToken);
            isConnected = missed is null || await FillAsync(missed, etcd, header.Revision, last, cancellationToken);
            await (isConnected ? feed.Completion : Task.CompletedTask);
            return isConnected;
        }
        finally
        {
            // A member that fails at once must not fill the folder.
            agent.Backlog.Delete(new[] { missed, queue }.Where(one => !isConnected || one?.Revision <= last));
        }
    }

    private async Task<bool> FillAsync(
        ArrivalQueue missed, IEtcdConnection etcd, long revision, long last, CancellationToken cancellationToken)
    {
        using var snapshot = await taker.TakeAsync(etcd, copies: 2, $"for what has happened since revision {last}", cancellationToken);
        taker.ShortenPause();
        _member = _member with { NeedsSnapshot = false, CompactedRevision = snapshot.CompactedRevision };
        return snapshot.CompactedRevision > missed.Revision
            ? throw new EtcdException($"{etcd.Endpoint} has compacted the revisions to repeat")
            : await agent.Threads.CallAsync(() => snapshot.TryQueue(revision, missed));
    }
}
