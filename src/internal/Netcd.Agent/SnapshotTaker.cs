using Netcd.Disk.Files;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Memory;

namespace Netcd.Agent;

/// <summary>Decides when etcd may be asked for a snapshot, and saves it to the local disk at full speed.</summary>
/// <remarks>
/// While etcd sends a snapshot, it can neither reuse the pages of its database nor grow the file's mapping. The times are kept on disk, so
/// that an agent that is restarted again and again backs off too.
/// </remarks>
internal sealed class SnapshotTaker
{
    private const string UsedNote = "snapshot-time";
    private const string AttemptNote = "attempt-time";
    private const string PauseNote = "attempt-pause";
    private const string UsersNote = "snapshot-users";
    private const string VersionNote = "cluster-minor";
    private const long PauseMsMin = 2000;
    private const long PauseMsMax = 15 * 60_000;

    /// <summary>Kubernetes keeps five minutes of revisions, so an agent that has missed some must not wait that long.</summary>
    private const long GoodPauseMsMax = 2 * 60_000;

    private const int ChunkBytes = 1024 * 1024;

    /// <summary>A download that makes no progress for so long is canceled, also if it waits for the local disk.</summary>
    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(30);

    private readonly AgentContext _agent;
    private long _usedMs;
    private long _attemptMs;
    private long _pauseMs;
    private long _downloadMs;
    private long _clusterMinor;

    public SnapshotTaker(AgentContext agent)
    {
        _agent = agent;
        _attemptMs = agent.Folder.ReadNote(AttemptNote);
        _pauseMs = agent.Folder.ReadNote(PauseNote);
        _clusterMinor = agent.Folder.ReadNote(VersionNote);
        UsedUsers = agent.Folder.ReadNote(UsersNote) is > 0 and var users ? new UsersVersion((users / 2) - 1, users % 2 == 1) : null;
        SetUsed(agent.Folder.ReadNote(UsedNote));
    }

    /// <summary>How long the next snapshot must wait.</summary>
    public TimeSpan Pause => TimeSpan.FromMilliseconds(Math.Max(0, _pauseMs - MsSince(_attemptMs)));

    /// <summary>Whether the interval has passed since the last snapshot that was used.</summary>
    public bool IsDue => MsSince(_usedMs) >= _agent.Options.SnapshotInterval.TotalMilliseconds;

    /// <summary>The version of the users and roles in the backup; null if it is not known.</summary>
    public UsersVersion? UsedUsers { get; private set; }

    public async Task<UsersVersion?> ReadUsersAsync(IEtcdConnection etcd, UsersVersion? last, CancellationToken cancellationToken)
    {
        var mayUseLog = _clusterMinor >= 5;
        try
        {
            return await etcd.ReadUsersVersionAsync(last, mayUseLog, cancellationToken);
        }
        catch (EtcdException failure) when (failure.IsUnimplemented && mayUseLog)
        {
            // The cluster was rolled back to 3.4. The next snapshot tells its version again.
            _clusterMinor = 0;
            _agent.Folder.WriteNote(VersionNote, _clusterMinor);
            return await etcd.ReadUsersVersionAsync(last, mayUseLog: false, cancellationToken);
        }
    }

    /// <summary>Records that the backup has the users and roles of a snapshot.</summary>
    public void MarkUsed(long timeMs, UsersVersion? users)
    {
        SetUsed(timeMs);
        UsedUsers = users;
        _agent.Folder.WriteNote(UsedNote, timeMs);
        _agent.Folder.WriteNote(UsersNote, users is var (revision, isEnabled) ? (2 * (revision + 1)) + (isEnabled ? 1 : 0) : 0);
        _agent.Folder.WriteNote(VersionNote, _clusterMinor);
    }

    /// <summary>Ends the backoff, since a snapshot has shown that all is well. The next only waits to keep etcd's load low.</summary>
    public void ShortenPause()
    {
        const int PausePerDownload = 10;
        _pauseMs = Math.Min(PausePerDownload * _downloadMs, GoodPauseMsMax);
        _agent.Folder.WriteNote(PauseNote, _pauseMs);
    }

    /// <param name="etcd">The member.</param>
    /// <param name="copies">For how many copies of the database the disk needs room.</param>
    /// <param name="purpose">What the log says.</param>
    /// <param name="cancellationToken">Ends the download.</param>
    public async Task<EtcdSnapshot> TakeAsync(IEtcdConnection etcd, int copies, string purpose, CancellationToken cancellationToken)
    {
        var folder = _agent.Folder;
        var dbBytes = (await etcd.ReadStatusAsync(cancellationToken)).DbBytes;
        folder.RequireRoom(copies * dbBytes);

        // Snapshots that succeed count too: whatever needs them so often must not load etcd without end.
        var isRepeated = MsSince(_attemptMs) < Math.Max(2 * _pauseMs, PauseMsMax);
        _pauseMs = isRepeated ? Math.Clamp(2 * _pauseMs, PauseMsMin, PauseMsMax) : PauseMsMin;
        MarkAttempt();
        var miB = MemoryBudget.ToMiB(dbBytes);
        AgentLog.AgentTakesSnapshot(_agent.Logger, miB, etcd.Endpoint, purpose);
        var path = folder.NewSnapshotPath();
        try
        {
            var users = await ReadUsersAsync(etcd, UsedUsers, cancellationToken);
            var time = await DownloadAsync(etcd, path, cancellationToken);
            _downloadMs = MsSince(_attemptMs);
            var snapshot = await _agent.Threads.CallAsync(() => new EtcdSnapshot(folder, path, time) { UsersVersion = users });
            _clusterMinor = snapshot.ClusterVersion?.Minor ?? 0;
            return snapshot;
        }
        catch
        {
            await _agent.Threads.Run(() => folder.DeleteSnapshot(path));
            MarkAttempt();
            throw;
        }
    }

    private async Task<ClockReading> DownloadAsync(IEtcdConnection etcd, string path, CancellationToken cancellationToken)
    {
        using var stall = new CancellationTokenSource(StallMax, _agent.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stall.Token, cancellationToken);
        using var file = _agent.Folder.Files.Open(path, FileOpenMode.CreatePrivate);
        ClockReading? time = null;
        var offset = 0L;
        try
        {
            await foreach (var chunk in etcd.ReadSnapshotAsync(either.Token))
            {
                time ??= _agent.Clock.Read();
                if (offset % ChunkBytes + chunk.Length >= ChunkBytes)
                {
                    stall.CancelAfter(StallMax);
                    _agent.Folder.RequireRoom(ChunkBytes);
                }

                file.Write(offset, chunk.Span);
                offset += chunk.Length;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new EtcdException($"the snapshot from {etcd.Endpoint} has stalled after {offset} bytes");
        }

        return time ?? throw new EtcdException($"{etcd.Endpoint} has sent an empty snapshot");
    }

    private void MarkAttempt()
    {
        _attemptMs = _agent.Archive.NowMs;
        _agent.Folder.WriteNote(AttemptNote, _attemptMs);
        _agent.Folder.WriteNote(PauseNote, _pauseMs);
    }

    private void SetUsed(long timeMs)
    {
        _usedMs = timeMs;
        _agent.Progress.Update(status => status with { LastSnapshotMs = timeMs, UsersMs = timeMs });
    }

    /// <summary>A time in the future counts as long ago, or a wrong clock would stop the snapshots.</summary>
    private long MsSince(long timeMs) => Math.Abs(_agent.Archive.NowMs - timeMs);
}
