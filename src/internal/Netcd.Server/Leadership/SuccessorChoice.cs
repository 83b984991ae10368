using Netcd.Raft;
using Netcd.Raft.Progress;
using Netcd.Transport;

namespace Netcd.Server.Leadership;

/// <summary>Chooses the voter that takes over, whatever the reason for a handover (decision 66). Driver thread only.</summary>
/// <remarks>A leader takes no proposals during a transfer, so each one that fails costs the clients an election timeout.</remarks>
internal sealed class SuccessorChoice(RaftNode node, IPeerTransport peers, int electionTicks)
{
    /// <summary>A follower that is silent for longer has missed a heartbeat.</summary>
    private const int SilentTicksMax = 2;

    private readonly Dictionary<MemberId, Transfer> _lastTransfers = [];
    private long _transferCount;

    /// <summary>Whether a handover of this term has ended, and this member still leads.</summary>
    public bool HasFailed => !node.IsTransferringLeadership && _lastTransfers.Keys.Any(WasTried);

    /// <summary>Whether a follower was already chosen in this term.</summary>
    public bool WasTried(MemberId follower) => _lastTransfers.TryGetValue(follower, out var last) && last.Term == node.Term;

    /// <summary>Starts a transfer to the best follower that is reachable and suitable. Returns null if there is none.</summary>
    public MemberId? HandOver(Func<MemberProgress, bool> isSuitable)
    {
        var successor = node.Progress()
            .Where(follower => IsReachable(follower) && node.CanTransferTo(follower.Id) && isSuitable(follower))
            .OrderBy(follower => WasTried(follower.Id))
            .ThenBy(static follower => follower.SilentTicks > SilentTicksMax)
            .ThenBy(static follower => follower.AvoidsLeadership)
            .ThenBy(follower => follower.Match < node.CommitIndex)
            .ThenBy(follower => _lastTransfers.GetValueOrDefault(follower.Id).Number) // In turn, since one may hand it back.
            .ThenBy(follower => peers.ActiveSince(follower.Id)?.Timestamp) // As in etcd: one that has just connected may be restarting.
            .FirstOrDefault();
        if (successor is not null)
        {
            _lastTransfers[successor.Id] = new Transfer(node.Term, ++_transferCount);
            node.TransferLeadership(successor.Id);
        }

        return successor?.Id;
    }

    private bool IsReachable(MemberProgress follower) =>
        peers.ActiveSince(follower.Id) is not null && (follower.SilentTicks ?? 0) <= electionTicks;

    private readonly record struct Transfer(ulong Term, long Number);
}
