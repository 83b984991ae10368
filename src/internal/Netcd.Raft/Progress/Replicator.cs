using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;

namespace Netcd.Raft.Progress;

/// <summary>Replicates the leader's log to each follower, starting at the follower's next index.</summary>
internal sealed class Replicator(RaftNodeState member)
{
    /// <summary>An append has at least one entry, whatever its size.</summary>
    private const int RepeatedProbeBytesMax = 4096;

    private readonly RaftLog _log = member.Log;

    /// <summary>Sends the due appends to a follower that is not paused, until it has all entries or its window is full.</summary>
    public void SendDue(FollowerProgress follower)
    {
        var due = follower.TakeDue();
        if (due == AppendDue.No || follower.IsPaused)
        {
            return;
        }

        if (follower.Next < _log.FirstIndex)
        {
            SendSnapshot(follower);
            return;
        }

        var bytesMax = Math.Min(member.Config.AppendBytesMax, follower.IsProbeRepeated ? RepeatedProbeBytesMax : int.MaxValue);
        do
        {
            var entries = _log.EntriesFrom(follower.Next, bytesMax);
            if (entries.Count > 0 || due == AppendDue.EvenIfEmpty)
            {
                SendAppend(follower, entries);
            }

            due = AppendDue.WithEntries;
        }
        while (!follower.IsPaused && follower.Next <= _log.LastIndex);
    }

    /// <summary>Sends a heartbeat, with the commit index capped at the follower's match index.</summary>
    public void SendHeartbeat(FollowerProgress follower, ReadOnlyMemory<byte> context) =>
        member.Outbox.Send(new Message
        {
            Type = MessageType.Heartbeat,
            To = follower.Id,
            From = member.Id,
            Term = member.Term,
            Commit = Math.Min(follower.Match, _log.Committed),
            Context = context,
        });

    private void SendAppend(FollowerProgress follower, IReadOnlyList<Entry> entries)
    {
        member.Outbox.Send(new Message
        {
            Type = MessageType.Append,
            To = follower.Id,
            From = member.Id,
            Term = member.Term,
            Previous = new EntryId(_log.TermAt(follower.Next - 1), follower.Next - 1),
            Entries = entries,
            Commit = _log.Committed,
        });
        if (entries.Count > 0)
        {
            follower.OnEntriesSent(entries[^1].Index, entries.Sum(static entry => (long)entry.Data.Length));
        }
    }

    /// <summary>Sends a snapshot in place of compacted entries, but only to an active follower: it is too large to send in vain.</summary>
    private void SendSnapshot(FollowerProgress follower)
    {
        if (!follower.IsRecentlyActive)
        {
            return;
        }

        var snapshot = new SnapshotMetadata
        {
            Id = _log.LastApplied, // The driver sends its applied state, and the follower goes on from there.
            Voters = [.. member.Configuration.Voters],
            Learners = [.. member.Configuration.Learners],
        };
        member.Outbox.Send(member.NewMessage(MessageType.Snapshot, follower.Id) with { Snapshot = snapshot });
        follower.OnSnapshotSent(snapshot.Id.Index);
    }
}
