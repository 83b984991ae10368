using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Proposals;
using Netcd.Server.Repair;
using Netcd.Server.Snapshots;

namespace Netcd.Server.Driver;

/// <summary>Passes the messages of other members to Raft, unless this member is too far behind to take entries. Driver only.</summary>
internal sealed class MessageStepper(
    RaftNode node,
    HistoryTracker history,
    LeaderClockSync clockSync,
    ExitedPeers exited,
    WriteScheduler writes,
    DiskWatchdog disk,
    FullDiskGuard fullDisk,
    Housekeeping housekeeping,
    Repairer repairer,
    SnapshotTransfers transfers,
    JoinSnapshots? joins)
{
    private bool IsBackedUp => disk.IsOverdue || disk.IsAtByteLimit || housekeeping.IsBackendFarBehind;

    public void Step(Message message)
    {
        if (history.BeforeStep(message))
        {
            StepAdmitted(message);
            history.AfterStep(message);
        }
    }

    public void StepSnapshot(Message message)
    {
        if (history.BeforeStep(message))
        {
            node.Step(message);
            history.AfterStep(message);
        }
    }

    public void StepProposal(Message message)
    {
        if (joins?.TryDefer(message) != true)
        {
            node.Step(message);
        }
    }

    private void StepAdmitted(Message message)
    {
        exited.OnMessageFrom(message.From);
        if (message is { Type: MessageType.HeartbeatResponse, IsForRepair: true })
        {
            if (repairer.IsIntact)
            {
                transfers.Offer(message);
            }

            return;
        }

        if (message.Type == MessageType.ReadIndex && !ReadIndexBatcher.IsBackground(message))
        {
            writes.OnForeignRead();
        }

        if (message is { Type: MessageType.Append, Entries.Count: > 0 } && IsBackedUp)
        {
            return; // Backpressure: the leader sends the entries again.
        }

        joins?.BeforeStep(message);
        clockSync.ReadVote(message);
        node.Step(message);
        clockSync.ReadHeartbeat(message);
        fullDisk.Observe(message);
    }
}
