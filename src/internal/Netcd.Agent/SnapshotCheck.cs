using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;

namespace Netcd.Agent;

/// <summary>A snapshot that is due. It is taken and compared in the background, while the replica keeps changing.</summary>
internal sealed class SnapshotCheck : IAsyncDisposable
{
    private static readonly TimeSpan FailedVerificationInterval = TimeSpan.FromHours(1);

    private readonly AgentContext _agent;
    private readonly SnapshotTaker _taker;
    private readonly UsersWatch _users;
    private readonly IEtcdConnection _etcd;
    private readonly CancellationTokenSource _end;
    private readonly Deadline _retry;
    private readonly Task _watching;
    private Task<EtcdSnapshot>? _download;
    private Task<CheckedSnapshot>? _comparison;

    public SnapshotCheck(
        AgentContext agent, SnapshotTaker taker, UsersWatch users, IEtcdConnection etcd, CancellationToken cancellationToken)
    {
        (_agent, _taker, _users, _etcd) = (agent, taker, users, etcd);
        _end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _retry = new Deadline(agent.Time);
        _watching = users.RunAsync(etcd, _end.Token);
    }

    /// <summary>Whether the replica must keep its old revisions, since one of them will be compared.</summary>
    public bool IsRunning => _download is not null;

    private bool IsVerificationDue => _agent.Options.VerificationInterval is { } interval
        && _agent.Progress.Read().Archive.Verifications is { } all
        && (all.FirstOrDefault(static one => one.IsByAgent) is not { } last
            || (_agent.Time.GetUtcNow() - last.Time).Duration() >= (last.HasFailed ? FailedVerificationInterval : interval));

    /// <summary>Takes the next step. Once a snapshot has been compared, it returns that, and the caller owns it.</summary>
    /// <param name="appender">Its replica must stay open while a check is running. All its entries are uploaded.</param>
    /// <param name="mayStart">Whether a snapshot that is due may begin.</param>
    public async Task<CheckedSnapshot?> StepAsync(ChainAppender appender, bool mayStart)
    {
        if (_download is null && mayStart && _retry.IsDue && _taker.Pause == TimeSpan.Zero && FindPurpose() is { } purpose)
        {
            _download = _taker.TakeAsync(_etcd, copies: 1, purpose, _end.Token);
        }

        if (_download is not { IsCompleted: true } || _comparison is { IsCompleted: false })
        {
            return null;
        }

        try
        {
            var snapshot = await _download;
            if (_comparison is not null)
            {
                var result = await _comparison;
                (_download, _comparison) = (null, null);
                _agent.Progress.Update(static status => status with { SnapshotFailure = null });
                return result;
            }

            if (appender.Replica.Revision >= snapshot.Revision)
            {
                var verified = IsVerificationDue ? appender.Chain.Name : (ChainName?)null;
                _comparison = _agent.Threads.CallAsync(() => Compare(snapshot, appender.Replica, verified));
            }
        }
        catch (Exception failure) when (failure is not OperationCanceledException) // The revisions are still worth saving.
        {
            AgentLog.AgentSnapshotFailed(_agent.Logger, failure.Message);
            _agent.Progress.Update(status => status with { SnapshotFailure = failure.Message });
            _retry.Set(TimeSpan.FromMinutes(1));
            await DropAsync();
        }

        return null;
    }

    /// <summary>Ends a check that is running.</summary>
    public Task StopAsync()
    {
        _end.CancelHere();
        return DropAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await _watching.ConfigureAwait(AgentContext.IgnoreFailure);
        _end.Dispose();
    }

    private string? FindPurpose()
    {
        if (_users.NeedsSnapshot)
        {
            _users.Snapshots.OnDone();
            return "since the users or roles have changed";
        }

        return IsVerificationDue ? "to verify a restore" : _taker.IsDue ? "for the users and roles, and to compare the keys" : null;
    }

    /// <summary>Compares the replica, and then what a restore of a chain from the object store gives. It blocks.</summary>
    private CheckedSnapshot Compare(EtcdSnapshot snapshot, Replica replica, ChainName? verified)
    {
        var result = new CheckedSnapshot(snapshot, snapshot.FindDifference(replica.Store, snapshot.Revision, _end.Token));
        if (result.Difference is not null || verified is not { } chain)
        {
            return result;
        }

        var startedAt = _agent.Time.GetTimestamp();
        var fault = "";
        try
        {
            using var stored = new StoredTimeline(_agent, _end.Token);
            stored.Verify(chain, snapshot, _end.Token);
            stored.VerifyKept(_end.Token);
        }
        catch (Exception failure) when (failure is IOException or OutOfMemoryException)
        {
            fault = AgentProgress.Describe(failure);
            result = result with { IsBackupDamaged = failure is ArchiveException };
        }

        return result with
        {
            Verification = new Verification(IsByAgent: true, _agent.Time.GetUtcNow(), _agent.Time.GetElapsedTime(startedAt), fault),
        };
    }

    private async Task DropAsync()
    {
        await Task.WhenAll(_download ?? Task.CompletedTask, _comparison ?? Task.CompletedTask).ConfigureAwait(AgentContext.IgnoreFailure);
        if (_download is { IsCompletedSuccessfully: true })
        {
            await _agent.Threads.Run((await _download).Dispose);
        }

        (_download, _comparison) = (null, null);
    }
}

/// <summary>A snapshot, and how it differs from the replica, as a clause; null if it does not.</summary>
internal sealed record CheckedSnapshot(EtcdSnapshot Snapshot, string? Difference)
{
    /// <summary>Null if none was due.</summary>
    public Verification? Verification { get; init; }

    /// <summary>Whether that has failed because of the stored objects, and not for lack of a disk, memory or the object store.</summary>
    public bool IsBackupDamaged { get; init; }
}
