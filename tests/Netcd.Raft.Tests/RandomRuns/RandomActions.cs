using Netcd.Raft.Membership;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.RandomRuns;

/// <summary>Applies one random action at a time to a cluster.</summary>
internal sealed class RandomActions(RaftCluster cluster, RandomChoices random, ReadChecks reads)
{
    private const int MaxInFlight = 300;
    private const int MaxRunning = 7;

    /// <summary>
    /// Never remove one of two voters. If only the removed voter learns of the commit, the other needs a vote that it can no longer
    /// get. etcd has the same problem.
    /// </summary>
    private const int MinVoters = 2;

    private ulong _lastMember = (ulong)cluster.InitialVoters.Count;
    private int _proposalCount;

    public void Next()
    {
        switch (random.Below(1000))
        {
            case < 700:
                DeliverOne();
                break;
            case < 820:
                PickMember()?.Do(node => node.Tick());
                break;
            case < 890:
                Propose();
                break;
            case < 920:
                DropOrDuplicateOne();
                break;
            case < 930:
                CrashOrStart();
                break;
            case < 940:
                HoldOrReleaseDisk();
                break;
            case < 950:
                CutOrHeal();
                break;
            case < 956:
                ChangeMembership();
                break;
            case < 964:
                PickMember()?.TakeSnapshot(keptCount: (ulong)random.Below(10));
                break;
            case < 990:
                PickMember()?.Do(reads.RequestRead);
                break;
            case < 992:
                PickMember()?.Do(node => node.TransferLeadership(PickMemberId()));
                break;
            case < 995:
                PickMember()?.Do(node => node.SuspectLeader());
                break;
            default:
                PickMember()?.Do(node => node.ReportUnreachable(PickMemberId()));
                break;
        }
    }

    /// <summary>Usually delivers the oldest message, sometimes a random one: order is not guaranteed.</summary>
    private void DeliverOne()
    {
        var deliverable = cluster.Network.InFlight.ToList();
        if (deliverable.Count > 0)
        {
            cluster.Deliver(random.OneIn(3) ? random.Pick(deliverable) : deliverable[0]);
        }
    }

    private void DropOrDuplicateOne()
    {
        while (cluster.Network.InFlight.Count > MaxInFlight)
        {
            cluster.Drop(cluster.Network.InFlight[0]);
        }

        var deliverable = cluster.Network.InFlight.ToList();
        if (deliverable.Count == 0)
        {
            return;
        }

        if (random.OneIn(2))
        {
            cluster.Drop(random.Pick(deliverable));
        }
        else
        {
            cluster.DeliverCopy(random.Pick(deliverable));
        }
    }

    private void Propose() => PickMember()?.Do(node =>
    {
        for (var count = 1 + random.Below(4); count > 0; count--)
        {
            node.Propose(BitConverter.GetBytes(_proposalCount++));
        }
    });

    private void CrashOrStart()
    {
        var down = cluster.Members.Where(member => !member.IsUp).ToList();
        if (down.Count > 0 && !random.OneIn(3))
        {
            random.Pick(down).Start();
        }
        else if (cluster.Running.ToList() is { Count: > 0 } running)
        {
            random.Pick(running).Crash();
        }
    }

    private void HoldOrReleaseDisk()
    {
        var held = cluster.Running.Where(member => member.IsDiskHeld).ToList();
        if (held.Count > 0 && !random.OneIn(3))
        {
            random.Pick(held).ReleaseDisk();
        }
        else
        {
            PickMember()?.HoldDisk();
        }
    }

    private void CutOrHeal()
    {
        var members = cluster.Members.Select(member => member.Id).ToList();
        switch (random.Below(4))
        {
            case 0:
                cluster.Network.Partition([.. members.GroupBy(_ => random.OneIn(2)).Select(group => group.ToList())]);
                break;
            case 1:
                cluster.Network.Cut(random.Pick(members), random.Pick(members));
                break;
            default:
                cluster.Network.Heal();
                break;
        }
    }

    private void ChangeMembership()
    {
        if (cluster.Running.FirstOrDefault(member => member.IsLeader) is not { } leader)
        {
            return;
        }

        var (voters, learners) = (leader.Node.Configuration.Voters, leader.Node.Configuration.Learners);
        if (learners.Count > 0 && random.OneIn(2))
        {
            cluster.ProposeConfChange(leader.Id.Value, ConfChangeType.AddMember, learners[0].Value);
        }
        else if (voters.Count > MinVoters && random.OneIn(2))
        {
            cluster.ProposeConfChange(leader.Id.Value, ConfChangeType.RemoveMember, random.Pick(voters).Value);
        }
        else if (cluster.Running.Count() < MaxRunning)
        {
            var type = random.OneIn(3) ? ConfChangeType.AddLearner : ConfChangeType.AddMember;
            cluster.Join(++_lastMember);
            cluster.ProposeConfChange(leader.Id.Value, type, _lastMember);
        }
    }

    private RaftMember? PickMember()
    {
        var candidates = cluster.Running.ToList();
        return candidates.Count == 0 ? null : random.Pick(candidates);
    }

    private MemberId PickMemberId() => random.Pick(cluster.Members.ToList()).Id;
}
