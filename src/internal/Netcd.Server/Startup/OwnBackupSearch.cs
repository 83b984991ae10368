using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Startup;

/// <summary>Finds out whether the backup has data of an empty member's cluster. It serves one start.</summary>
/// <remarks>Only an answer shows that it has none: after a power cut, the network or the bucket may return later than the member.</remarks>
internal sealed class OwnBackupSearch(MemberOptions options, TimeProvider time, ILogger logger) : IDisposable
{
    /// <summary>After it, the member asks its peers again. The request goes on, so that a slow object store is heard in the end.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Deadline _log = new(time);
    private Task<ClusterId?>? _request;
    private IDisposable? _closedPorts;
    private string _problem = "";

    /// <summary>Returns what the backup has, and the ID that the member's cluster has there.</summary>
    public async Task<(BackupLead Lead, ClusterId? Cluster)> ReadAsync(WalMetadata identity, CancellationToken cancellationToken)
    {
        if (options.Archive is not { } archive)
        {
            return (BackupLead.None, null);
        }

        try
        {
            _request ??= options.Threads.CallAsync(() =>
            {
                using var store = ArchiveStore.Open(archive, time);
                return new MemberNotes(store, options.InitialClusterToken).FindCluster(identity.Member, identity.Cluster);
            });
            var cluster = await _request.WaitAsync(Patience, time, cancellationToken);
            return (cluster is null ? BackupLead.None : BackupLead.Newer, cluster);
        }
        catch (TimeoutException) when (_request is { IsFaulted: false })
        {
            _problem = "the object store does not respond";
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            _request = null;
            _problem = failure.Message.TrimEnd('.');
        }

        return (BackupLead.Unanswered, null);
    }

    /// <summary>Pauses before the next attempt. The client ports stay closed until this is disposed, so that clients move on.</summary>
    public Task WaitAsync(CancellationToken cancellationToken)
    {
        _closedPorts ??= options.CloseClientPorts?.Invoke();
        if (_log.IsDue)
        {
            _log.Set(LogInterval);
            MemberLog.WaitsForBackup(logger, _problem);
        }

        return Task.Delay(RetryInterval, time, cancellationToken);
    }

    public void Dispose() => _closedPorts?.Dispose();
}
