using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;

namespace Netcd.Raft.Roles;

/// <summary>Handles the leader's appends, heartbeats and snapshots on a follower.</summary>
internal sealed class FollowerHandler(RaftNodeState member)
{
    private EntryId _acknowledged; // The last acknowledgement's index, and the term in which it was sent.

    public void HandleAppend(Message append)
    {
        var log = member.Log;
        member.LeaderChecksProposalTerms |= append.ChecksProposalTerms; // A short frame of the append stream lacks the flag.
        if (!IsInOrder(append))
        {
            return;
        }

        // A leader has every committed entry (Raft §5.4.3), so a conflict means that one of the two logs lost durable data.
        var isCommitted = append.Previous.Index < log.Committed;
        if (log.ContradictsCommitted(append.Previous) || (isCommitted && append.Entries.Any(entry => log.ContradictsCommitted(entry.Id))))
        {
            throw Conflict(append, $"has other entries than those that are committed here, up to index {log.Committed}", isLostHere: false);
        }

        if (isCommitted && !member.NeedsSnapshot)
        {
            Acknowledge(append.From, log.Committed);
        }
        else if (member.NeedsSnapshot || !log.Contains(append.Previous))
        {
            Reject(append);
        }
        else
        {
            log.AppendFromLeader(append.Entries);
            var lastSent = append.Previous.Index + (ulong)append.Entries.Count;
            var committed = log.Committed;
            log.CommitTo(Math.Min(append.Commit, lastSent)); // The two logs may still differ after the last entry sent.

            // A new commit index alone needs no response. A leader that has missed the last one repeats its append.
            if (append.Entries.Count > 0 || log.Committed == committed || _acknowledged != new EntryId(member.Term, lastSent))
            {
                Acknowledge(append.From, lastSent);
            }
        }
    }

    public void HandleHeartbeat(Message heartbeat)
    {
        if (heartbeat.Commit > member.Log.LastIndex)
        {
            throw Conflict(
                heartbeat,
                $"expects index {heartbeat.Commit} in this log, which ends at {member.Log.LastIndex}",
                isLostHere: true);
        }

        member.Log.CommitTo(heartbeat.Commit);
        member.LeaderChecksProposalTerms |= heartbeat.ChecksProposalTerms;

        // It only says that this member has not moved on to a later term, which no crash can make untrue.
        member.Outbox.Send(member.NewMessage(MessageType.HeartbeatResponse, heartbeat.From) with
        {
            Context = heartbeat.Context,
            Previous = member.HasYetToShow(heartbeat.Previous.Index) ? heartbeat.Previous : EntryId.Zero,
            AvoidsLeadership = member.Config.AvoidsLeadership || member.IsUnfitToLead || member.CannotWrite,
            Reject = member.CannotWrite,
        });
    }

    public void InstallSnapshot(Message message)
    {
        if (message.Snapshot is not { } snapshot)
        {
            return; // Malformed: no real leader sends this.
        }

        if (member.Log.Wait != StateWait.None)
        {
            TakeState(snapshot);
        }
        else if (snapshot.Id.Index > member.Log.Committed && IsAcceptable(snapshot))
        {
            InstallSnapshot(snapshot);
        }

        Acknowledge(message.From, member.Log.Committed);
    }

    /// <summary>Accepts a snapshot for a damaged state machine. It is committed, so it need not come from the leader.</summary>
    public void TakeState(SnapshotMetadata snapshot)
    {
        var log = member.Log;
        if (log.Wait != StateWait.ForSnapshot || snapshot.Id.Index < Math.Max(log.Applied, log.Compacted.Index) || !IsAcceptable(snapshot))
        {
            return;
        }

        if (log.Contains(snapshot.Id))
        {
            log.RestoreWithin(snapshot.Id);
        }
        else
        {
            log.Restore(snapshot.Id);
        }

        log.Wait = StateWait.ForDisk;
        Adopt(snapshot);
    }

    private static LogConflictException Conflict(Message message, string problem, bool isLostHere) =>
        new($"Leader {message.From} {problem}", isLostHere);

    private void InstallSnapshot(SnapshotMetadata snapshot)
    {
        if (member.Log.Contains(snapshot.Id))
        {
            member.Log.CommitTo(snapshot.Id.Index); // The log already has all its entries, and perhaps later ones.
            return;
        }

        member.Log.Restore(snapshot.Id);
        Adopt(snapshot);
    }

    private void Adopt(SnapshotMetadata snapshot)
    {
        member.Writes.Add(snapshot);
        member.Configuration = new Configuration { Voters = [.. snapshot.Voters], Learners = [.. snapshot.Learners] };
    }

    /// <summary>etcd 3.4 ignores a snapshot whose configuration lacks this member, since it could never act on it.</summary>
    private bool IsAcceptable(SnapshotMetadata snapshot) =>
        member.Config.Dialect == Dialect.Etcd23
        || snapshot.Voters.Contains(member.Id)
        || snapshot.Learners.Contains(member.Id);

    private void Acknowledge(MemberId leader, ulong index)
    {
        _acknowledged = new EntryId(member.Term, index);
        member.Outbox.SendAfterSync(member.NewMessage(MessageType.AppendResponse, leader) with { Previous = new EntryId(Term: 0, index) });
    }

    private void Reject(Message append) => member.Outbox.SendAfterSync(
        member.NewMessage(MessageType.AppendResponse, append.From) with
        {
            Previous = new EntryId(Term: 0, append.Previous.Index),
            Reject = true,
            RejectHint = member.Log.LastIndex,
        });

    /// <summary>
    /// Whether the entries are consecutive. No real leader sends a message in which they are not, so such a message is dropped.
    /// </summary>
    private static bool IsInOrder(Message append)
    {
        var previous = append.Previous;
        foreach (var entry in append.Entries)
        {
            if (entry.Index != previous.Index + 1 || entry.Term < previous.Term || entry.Term > append.Term)
            {
                return false;
            }

            previous = entry.Id;
        }

        return true;
    }
}
