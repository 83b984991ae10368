using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Roles;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Driver;

/// <summary>Hands the leadership over when this disk is far behind a quorum of followers (decision 66). Driver only.</summary>
internal sealed class SlowDiskHandover(
    RaftNode node, SuccessorChoice successors, DiskWatchdog disk, MemberOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>How many times faster the followers must be.</summary>
    private const int Factor = 4;

    /// <summary>The election timeouts between two handovers of one member, in case that the leadership is what makes a disk slow.</summary>
    private const int PauseTimeouts = 60;

    private const long Never = long.MinValue;

    private static readonly TimeSpan ReportedFor = TimeSpan.FromMinutes(10);

    private readonly Queue<(LogWrite Write, long QueuedAt)> _unsynced = []; // A leader's entries, synced by no quorum.
    private readonly Queue<(LogWrite Write, long QueuedAt, TimeSpan QuorumTook)> _lagging = []; // Synced by a quorum, but not here.
    private long _handedOverAt = Never;
    private long _laggedAt = Never; // In any role.

    /// <summary>Whether this member has recently handed over because of its disk. Any thread.</summary>
    public bool IsDiskSlow => IsWithin(Volatile.Read(ref _handedOverAt), ReportedFor);

    private TimeSpan Pause => PauseTimeouts * options.ElectionTimeout;

    private bool IsLagging => disk.Waited >= options.ElectionTimeout / 2 || disk.IsAtByteLimit || disk.IsOverdue;

    public void OnQueued(LogWrite write)
    {
        if (write.Entries.Count > 0 && node.Role == RaftRole.Leader)
        {
            _unsynced.Enqueue((write, time.GetTimestamp()));
        }
    }

    public void OnSynced(LogWrite write)
    {
        while (_unsynced.TryPeek(out var oldest) && oldest.Write.Number <= write.Number)
        {
            _unsynced.Dequeue();
        }

        while (_lagging.TryPeek(out var oldest) && oldest.Write.Number <= write.Number)
        {
            _lagging.Dequeue();
        }
    }

    /// <summary>Call it in each iteration, after the messages.</summary>
    public void Observe(bool isTick)
    {
        while (_unsynced.TryPeek(out var next) && node.SyncedByFollowers >= next.Write.Last.Index)
        {
            _unsynced.Dequeue();
            _lagging.Enqueue((next.Write, next.QueuedAt, time.GetElapsedTime(next.QueuedAt)));
        }

        if (isTick)
        {
            _laggedAt = IsLagging ? time.GetTimestamp() : _laggedAt;
            node.IsUnfitToLead = IsWithin(_laggedAt, Pause);
        }

        if (!isTick || node.Role != RaftRole.Leader || node.IsTransferringLeadership)
        {
            return;
        }

        if (_lagging.TryPeek(out var oldest))
        {
            // A new segment costs several syncs, so the followers' time for a single write would make an equal disk look slow.
            var (waited, quorumTook) = (time.GetElapsedTime(oldest.QueuedAt), _lagging.Max(static lagging => lagging.QuorumTook));
            var isSlow = !disk.IsFull && waited >= Factor * quorumTook && IsLagging;
            if (disk.IsOverdue || (isSlow && (successors.HasFailed || !IsWithin(_handedOverAt, Pause))))
            {
                HandOver(waited, quorumTook);
            }
        }
        else if (disk.IsStalled && node.SyncedByFollowers >= node.CommitIndex && _unsynced.Count == 0)
        {
            HandOver(options.RequestTimeout, TimeSpan.Zero); // What hangs has no entries: a commit index, a snapshot's mark or db.
        }
    }

    private bool IsWithin(long timestamp, TimeSpan period) => timestamp != Never && time.GetElapsedTime(timestamp) < period;

    private void HandOver(TimeSpan waited, TimeSpan quorumTook)
    {
        // Each follower is tried once in a term, so that proposals do not wait for one transfer after another.
        if (successors.HandOver(follower => follower.Match >= node.SyncedByFollowers && !successors.WasTried(follower.Id))
            is not { } successor)
        {
            if (disk.IsOverdue)
            {
                node.StepDown(); // The others elect one. etcd 2.3 knows no other way.
            }

            return;
        }

        if (!disk.IsFull)
        {
            Volatile.Write(ref _handedOverAt, time.GetTimestamp());
            MemberLog.SlowDisk(logger, (long)waited.TotalMilliseconds, (long)quorumTook.TotalMilliseconds, successor);
        }
    }
}
