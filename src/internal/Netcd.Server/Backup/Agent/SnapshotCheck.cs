using Netcd.Server.Backup.Archiving;
using Netcd.Server.Logging;

namespace Netcd.Server.Backup.Agent;

/// <summary>The daily snapshot. It is taken and compared in the background, while the replica keeps changing.</summary>
internal sealed class SnapshotCheck(AgentContext agent, SnapshotTaker taker, IEtcdConnection etcd, CancellationToken cancellationToken)
    : IAsyncDisposable
{
    private readonly CancellationTokenSource _end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
    private readonly Deadline _retry = new(agent.Time);
    private Task<EtcdSnapshot>? _download;
    private Task<string?>? _comparison;

    /// <summary>Whether the replica must keep its old revisions, since one of them will be compared.</summary>
    public bool IsRunning => _download is not null;

    /// <summary>Takes the next step. Once a snapshot has been compared, it returns that, and the caller owns it.</summary>
    /// <param name="replica">The replica. It must stay open while a check is running.</param>
    /// <param name="mayStart">Whether a snapshot that is due may begin.</param>
    public async Task<(EtcdSnapshot Snapshot, string? Difference)?> StepAsync(Replica replica, bool mayStart)
    {
        if (_download is null && mayStart && taker.IsDue && _retry.IsDue)
        {
            _download = taker.TakeAsync(etcd, copies: 1, "for the users and roles, and to compare the keys", _end.Token);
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
                var difference = await _comparison;
                (_download, _comparison) = (null, null);
                return (snapshot, difference);
            }

            if (replica.Revision >= snapshot.Revision)
            {
                _comparison = agent.Threads.CallAsync(() => snapshot.FindDifference(replica.Store, snapshot.Revision, _end.Token));
            }
        }
        catch (Exception failure) when (failure is not OperationCanceledException) // The revisions are still worth saving.
        {
            MemberLog.AgentSnapshotFailed(agent.Logger, failure.Message);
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
        _end.Dispose();
    }

    private async Task DropAsync()
    {
        await Task.WhenAll(_download ?? Task.CompletedTask, _comparison ?? Task.CompletedTask).ConfigureAwait(AgentContext.IgnoreFailure);
        if (_download is { IsCompletedSuccessfully: true })
        {
            await agent.Threads.Run((await _download).Dispose);
        }

        (_download, _comparison) = (null, null);
    }
}
