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
    private List<LogRead>? _reads;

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
            CatchUp(follower);
            return;
        }

        var bytesMax = BytesMaxFor(follower);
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

    /// <summary>Returns and clears the reads that <see cref="SendDue"/> has asked for.</summary>
    public IReadOnlyList<LogRead> TakeReads()
    {
        IReadOnlyList<LogRead>? reads = _reads;
        _reads = null;
        return reads ?? [];
    }

    /// <summary>Sends entries that were read from the disk, if they are still the next ones.</summary>
    public void OnRead(FollowerProgress follower, IReadOnlyList<Entry> entries)
    {
        follower.AwaitsRead = false;
        follower.MarkDue(AppendDue.WithEntries);
        if (entries is [var first, ..] && first.Index == follower.Next && IsOnDisk(follower.Next) && !follower.IsPaused)
        {
            Invariant.Holds(first.Id == _log.OnDisk.IdAt(first.Index));
            Invariant.Holds(entries[^1].Id == _log.OnDisk.IdAt(first.Index + (ulong)entries.Count - 1));
            SendAppend(follower, entries);
        }
    }

    /// <summary>Lets a follower reveal, by its rejection, that the appends in a full window of entries from the disk were lost.</summary>
    public void ProbeDiskWindow(FollowerProgress follower)
    {
        if (follower.IsDiskWindowFull && IsOnDisk(follower.Next))
        {
            SendAppend(follower, []);
        }
    }

    /// <summary>Sends a heartbeat, with the commit index capped at the follower's match index.</summary>
    public void SendHeartbeat(FollowerProgress follower, ReadOnlyMemory<byte> context, ulong askedIndex, bool commitsWithoutIt) =>
        member.Outbox.Send(new Message
        {
            Type = MessageType.Heartbeat,
            To = follower.Id,
            From = member.Id,
            History = member.History,
            Term = member.Term,
            Previous = new EntryId(Term: 0, askedIndex),
            Commit = Math.Min(follower.Match, _log.Committed),
            Context = context,
            Reject = commitsWithoutIt,
            ChecksProposalTerms = true,
        });

    private int BytesMaxFor(FollowerProgress follower) =>
        Math.Min(member.Config.AppendBytesMax, follower.IsProbeRepeated ? RepeatedProbeBytesMax : int.MaxValue);

    private bool IsOnDisk(ulong index) => index > _log.OnDisk.Floor && index < _log.FirstIndex;

    /// <summary>Serves a follower that lacks compacted entries, but only an active one: that costs too much to do it in vain.</summary>
    private void CatchUp(FollowerProgress follower)
    {
        if (!follower.IsRecentlyActive)
        {
            return;
        }

        if (!IsOnDisk(follower.Next))
        {
            SendSnapshot(follower);
        }
        else if (follower.State == ProgressState.Probe && follower.Next - 1 > follower.Match)
        {
            SendAppend(follower, []); // Finding the end of its log takes no read.
            follower.OnEntriesSent(follower.Next - 1, bytes: 0);
        }
        else if (!follower.AwaitsRead && !follower.IsDiskWindowFull)
        {
            follower.AwaitsRead = true;
            var first = _log.OnDisk.IdAt(follower.Next);
            _reads ??= [];
            _reads.Add(new LogRead(follower.Id, first, _log.OnDisk.LastIndexOf(first.Term), BytesMaxFor(follower)));
        }
    }

    private void SendAppend(FollowerProgress follower, IReadOnlyList<Entry> entries)
    {
        var previous = follower.Next - 1;
        member.Outbox.Send(new Message
        {
            Type = MessageType.Append,
            To = follower.Id,
            From = member.Id,
            History = member.History,
            Term = member.Term,
            Previous = previous < _log.Compacted.Index ? _log.OnDisk.IdAt(previous) : new EntryId(_log.TermAt(previous), previous),
            Entries = entries,
            Commit = _log.Committed,
            ChecksProposalTerms = true,
        });
        if (entries.Count > 0)
        {
            follower.OnEntriesSent(entries[^1].Index, entries.Sum(static entry => (long)entry.Data.Length));
        }
    }

    private void SendSnapshot(FollowerProgress follower)
    {
        if (member.IsApplying)
        {
            return; // There is no state to send. The follower's next response makes it due again.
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
