using Netcd.Raft;
using Netcd.Raft.Messages;

namespace Netcd.Simulation.Checks;

/// <summary>Checks that one process sends no snapshot that it knows to be needless.</summary>
internal sealed class SnapshotChecks
{
    private readonly Dictionary<MemberId, Transfers> _followers = [];

    public void OnSent(Message snapshot, RaftNode sender)
    {
        var transfers = _followers[snapshot.To] = _followers.GetValueOrDefault(snapshot.To) ?? new Transfers();
        if (transfers.Delivered is { Snapshot.Id.Index: var index } first && !snapshot.IsForRepair && first.Term == snapshot.Term
            && index >= sender.Compacted.Index)
        {
            throw new SimulationFailedException(
                Rule.OneSnapshot,
                $"{snapshot.To} has snapshot {index} and gets another, although {sender.Id} has all entries after {sender.Compacted}");
        }

        transfers.Delivered = null;
        transfers.HaveOverlapped = transfers.RunningCount++ > 0;
    }

    /// <summary>A report does not name its snapshot, so it proves nothing while transfers overlap.</summary>
    public void OnReported(Message snapshot, bool isReceived)
    {
        var transfers = _followers[snapshot.To];
        transfers.RunningCount--;
        transfers.Delivered = isReceived && !transfers.HaveOverlapped && !snapshot.IsForRepair ? snapshot : null;
    }

    /// <summary>A response to an append may be a late one, and mislead the leader.</summary>
    public void OnArrival(Message message)
    {
        if (message.Type == MessageType.AppendResponse && _followers.TryGetValue(message.From, out var transfers))
        {
            transfers.Delivered = null;
        }
    }

    private sealed class Transfers
    {
        public int RunningCount { get; set; }

        public bool HaveOverlapped { get; set; }

        public Message? Delivered { get; set; }
    }
}
