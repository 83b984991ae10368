using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Leadership;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Options;

namespace Netcd.Server.Driver;

/// <summary>Decides when a member with a full disk disconnects its clients. Driver thread only.</summary>
/// <remarks>
/// <para>
/// Clients leave an etcd with a full disk, because it exits. But they gain by that only if the other members take writes. Otherwise this
/// one should go on serving reads and renewals.
/// </para>
/// <para>
/// So a follower reports its disk in each heartbeat response, and the leader's next heartbeat says whether the cluster commits without it.
/// That must hold for an election timeout, since disks of one size fill at almost the same time. A leader first hands over.
/// An etcd member says nothing as the leader, so the guard does not act under one.
/// </para>
/// </remarks>
internal sealed class FullDiskGuard(
    RaftNode node, SuccessorChoice successors, ClientLockout lockout, MemberOptions options, ILogger logger)
{
    private long _ticksFull; // Restarts whenever the leader may need this member.
    private long _ticksSinceHeartbeat;
    private ulong _heardTerm;
    private ulong _lastIndexWhenFull;

    private bool IsActive => lockout.IsBy(Guard.FullDisk);

    private bool HasWaited => _ticksFull > options.ElectionTicks;

    /// <summary>Call it after Raft has stepped the message.</summary>
    public void Observe(Message message)
    {
        if (message.Type != MessageType.Heartbeat || message.From != node.Leader || message.Term != node.Term)
        {
            return;
        }

        _ticksSinceHeartbeat = 0;
        if (!message.Reject || message.Term != _heardTerm) // A new leader does not know yet which followers can write.
        {
            _heardTerm = message.Term;
            _ticksFull = 0;
        }
        else if (HasWaited && !IsActive)
        {
            MemberLog.DisconnectsClients(logger, node.Leader);
            lockout.Begin(Guard.FullDisk);
        }
    }

    public void Tick(DiskProblem problem)
    {
        node.CannotWrite = problem >= DiskProblem.Stalled;
        _ticksFull = problem == DiskProblem.Full ? _ticksFull + 1 : 0;
        _ticksSinceHeartbeat++;
        if (_ticksFull == 1)
        {
            _lastIndexWhenFull = node.Last.Index;
        }

        if (IsActive && HasWaited && _ticksSinceHeartbeat <= options.ElectionTicks)
        {
            options.Guards.Report(Guard.FullDisk);
        }
        else if (IsActive)
        {
            lockout.End(Guard.FullDisk);
            MemberLog.ServesClientsAgain(logger);
        }

        if (HasWaited && node.CanFollowersCommit && !node.IsTransferringLeadership && node.SyncedByFollowers >= _lastIndexWhenFull)
        {
            HandOver();
        }
    }

    private void HandOver()
    {
        // Each follower is tried once in a term, so that proposals do not wait for one transfer after another.
        if (successors.HandOver(follower => !follower.CannotWrite && follower.Match >= _lastIndexWhenFull
            && !successors.WasTried(follower.Id)) is { } successor)
        {
            MemberLog.FullDiskHandover(logger, successor);
        }
    }
}
