using Netcd.Disk.Files;
using Netcd.Server.Logging;
using Netcd.Server.Memory;

namespace Netcd.Server.Backup.Agent;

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
    private const long PauseMsMin = 2000;
    private const long PauseMsMax = 15 * 60_000;
    private const int ChunkBytes = 1024 * 1024;

    /// <summary>A download that makes no progress for so long is canceled, also if it waits for the local disk.</summary>
    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(30);

    private readonly AgentContext _agent;
    private long _usedMs;
    private long _attemptMs;
    private long _pauseMs;
    private long _downloadMs;

    public SnapshotTaker(AgentContext agent)
    {
        _agent = agent;
        _attemptMs = agent.Folder.ReadNote(AttemptNote);
        _pauseMs = agent.Folder.ReadNote(PauseNote);
        SetUsed(agent.Folder.ReadNote(UsedNote));
    }

    /// <summary>How long the next snapshot must wait.</summary>
    public TimeSpan Pause => TimeSpan.FromMilliseconds(Math.Max(0, _pauseMs - MsSince(_attemptMs)));

    /// <summary>Whether the users and roles need a new snapshot, and may have one.</summary>
    public bool IsDue => MsSince(_usedMs) >= _agent.Options.SnapshotInterval.TotalMilliseconds && Pause == TimeSpan.Zero;

    /// <summary>Records that the backup has the users and roles of the snapshot from that time.</summary>
    public void MarkUsed(long timeMs)
    {
        SetUsed(timeMs);
        _agent.Folder.WriteNote(UsedNote, timeMs);
    }

    /// <summary>Ends the backoff, since a snapshot has shown that all is well. The next only waits to keep etcd's load low.</summary>
    public void ShortenPause()
    {
        const int PausePerDownload = 10;
        _pauseMs = Math.Min(PausePerDownload * _downloadMs, PauseMsMax);
        _agent.Folder.WriteNote(PauseNote, _pauseMs);
    }

    /// <param name="etcd">The member.</param>
    /// <param name="copies">For how many copies of the database the disk needs room.</param>
    /// <param name="purpose">What the log says.</param>
    /// <param name="cancellationToken">Ends the download.</param>
    public async Task<EtcdSnapshot> TakeAsync(IEtcdConnection etcd, int copies, string purpose, CancellationToken cancellationToken)
    {
        var folder = _agent.Folder;
        var (_, dbBytes) = await etcd.ReadStatusAsync(cancellationToken);
        folder.RequireRoom(copies * dbBytes);

        // Snapshots that succeed count too: whatever needs them so often must not load etcd without end.
        var isRepeated = MsSince(_attemptMs) < Math.Max(2 * _pauseMs, PauseMsMax);
        _pauseMs = isRepeated ? Math.Clamp(2 * _pauseMs, PauseMsMin, PauseMsMax) : PauseMsMin;
        MarkAttempt();
        var miB = MemoryBudget.ToMiB(dbBytes);
        MemberLog.AgentTakesSnapshot(_agent.Logger, miB, etcd.Endpoint, purpose);
        try
        {
            var time = await DownloadAsync(etcd, cancellationToken);
            _downloadMs = MsSince(_attemptMs);
            return await _agent.Threads.CallAsync(() => new EtcdSnapshot(folder, time));
        }
        catch
        {
            await _agent.Threads.Run(folder.DeleteSnapshot);
            MarkAttempt();
            throw;
        }
    }

    private async Task<ClockReading> DownloadAsync(IEtcdConnection etcd, CancellationToken cancellationToken)
    {
        using var stall = new CancellationTokenSource(StallMax, _agent.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stall.Token, cancellationToken);
        using var file = _agent.Folder.Files.Open(_agent.Folder.SnapshotPath, FileOpenMode.CreatePrivate);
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
        _agent.Progress.Update(status => status with { LastSnapshotMs = timeMs });
    }

    /// <summary>A time in the future counts as long ago, or a wrong clock would stop the snapshots.</summary>
    private long MsSince(long timeMs) => Math.Abs(_agent.Archive.NowMs - timeMs);
}
