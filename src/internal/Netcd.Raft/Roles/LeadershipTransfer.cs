using Netcd.Raft.Messages;
using Netcd.Raft.Progress;

namespace Netcd.Raft.Roles;

/// <summary>
/// Transfers leadership to a voter: the leader stops accepting proposals, brings the target up to date, and tells it to campaign at
/// once (thesis §3.10).
/// </summary>
internal sealed class LeadershipTransfer(RaftNodeState member, ProgressTracker followers)
{
    private MemberId _target;
    private int _elapsedTicks;

    public bool IsInProgress => _target != MemberId.None;

    /// <summary>Whether a member can be the target: another voter that understands TimeoutNow, which etcd 2.3 does not.</summary>
    public bool CanStart(MemberId target) => followers.Find(target) is { IsLearner: false } voter
        && (member.Config.Dialect == Dialect.Etcd34 || voter.EchoesContext);

    /// <summary>Starts a transfer or changes its target, if the target is eligible.</summary>
    public void Start(MemberId target)
    {
        if (target != _target && CanStart(target) && followers.Find(target) is { } successor)
        {
            (_target, _elapsedTicks) = (target, 0);
            SendTimeoutNowIfCaughtUp(successor);
            successor.MarkDue(AppendDue.WithEntries);
        }
    }

    /// <summary>Tells the target to campaign once its log is up to date.</summary>
    public void SendTimeoutNowIfCaughtUp(FollowerProgress follower)
    {
        if (follower.Id == _target && follower.Match == member.Log.LastIndex)
        {
            member.Outbox.Send(member.NewMessage(MessageType.TimeoutNow, _target));
        }
    }

    /// <summary>Aborts the transfer if the target has not taken over within an election timeout.</summary>
    public void Tick()
    {
        if (IsInProgress && ++_elapsedTicks >= member.Config.ElectionTicks)
        {
            _target = MemberId.None;
        }
    }

    /// <summary>Aborts the transfer if the target was removed or is no longer a voter.</summary>
    public void Reconfigure()
    {
        if (followers.Find(_target) is not { IsLearner: false })
        {
            _target = MemberId.None;
        }
    }
}
