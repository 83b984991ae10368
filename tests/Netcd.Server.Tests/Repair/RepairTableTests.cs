using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Repair;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Tests.Repair;

/// <summary>Decision 72 as a table. Member 1 is the damaged one.</summary>
public sealed class RepairTableTests
{
    private const ClusterStatus? Etcd = null;

    private static readonly ClusterStatus Intact = new() { V3Revision = 1, HistoryText = "0-0", CommitIndex = 100 };

    private static readonly ClusterStatus Damaged = Intact with { IsStateDamaged = true };
    private static readonly RepairFindings Running = new() { IsRunning = true, NeedsState = true };
    private static readonly RepairFindings LostState = new() { LogStart = 50, IsOverdue = true };
    private static readonly RepairFindings LostLog = new() { IsOverdue = true };

    private static readonly Dictionary<string, (RepairFindings Found, RepairStep Step)> Rows = new()
    {
        ["a mistake is no damage"] = (new() { Mistake = "wrong --wal-dir", CanReplay = true }, RepairStep.Refuse),
        ["what reads again needs no attempt"] = (new() { IsIntact = true, IsExhausted = true }, RepairStep.None),
        ["a failing disk is given up"] = (new() { IsExhausted = true, CanPatch = true }, RepairStep.Refuse),
        ["a whole log needs no peer"] = (new() { CanReplay = true }, RepairStep.Replay),
        ["a read error may pass"] = (new() { CanReplay = true, MayPass = true }, RepairStep.Wait),
        ["a patch does no harm meanwhile"] = (Running with { CanPatch = true, MayPass = true }, RepairStep.Patch),
        ["a running member waits too"] = (Running with { MayPass = true }, RepairStep.Wait),
        ["without pieces it fetches the state"] = (Running, RepairStep.FetchState),
        ["memory has what the log had"] = (Running with { NeedsState = false }, RepairStep.Rewrite),
        ["no peer runs"] = (LostState with { Silent = ["b", "c"] }, RepairStep.Wait),
        ["only peers know a new name"] = (new() { NameMismatch = "other name" }, RepairStep.Wait),
        ["none has confirmed the name"] = (LostLog with { NameMismatch = "other name" }, RepairStep.Refuse),
        ["it was removed"] = (LostLog with { Peers = Among(3, Intact, Intact) with { Self = [] } }, RepairStep.Refuse),
        ["one intact netcd is enough"] = (LostState with { Peers = Among(3, Intact), Silent = ["c"] }, RepairStep.FetchState),
        ["the senders are behind"] = (LostState with { Peers = Among(3, Intact, Intact), LogStart = 101 }, RepairStep.Wait),
        ["all are damaged"] = (LostState with { Peers = Among(3, Damaged, Damaged) }, RepairStep.Wait),
        ["a begun repair takes any source"] = (LostState with { Peers = Among(3, Damaged), IsBegun = true }, RepairStep.FetchState),
        ["etcds send only to an empty member"] = (LostState with { Peers = Among(3, Etcd, Etcd) }, RepairStep.FetchLog),
        ["a lost log takes a quorum"] = (LostLog with { Peers = Among(3, Intact), Silent = ["c"] }, RepairStep.Wait),
        ["two of three have lost theirs"] = (LostLog with { Peers = Among(3, Intact) }, RepairStep.Wait),
        ["one of two is no quorum"] = (LostLog with { Peers = Among(2, Intact) }, RepairStep.Refuse),
        ["it takes every voter"] = (LostLog with { Peers = Among(5, Intact, Intact, Intact), Silent = ["e"] }, RepairStep.Wait),
        ["a voter that waits counts"] = (LostLog with { Peers = Among(5, Intact, Intact, Intact) }, RepairStep.FetchLog),
        ["it is a stale copy"] = (LostLog with { Peers = Among(3, Intact, Intact), Twin = "a" }, RepairStep.Refuse),
        ["a learner deposes no etcd"] = (LostState with { Peers = AsLearner(Among(3, Etcd, Etcd)) }, RepairStep.Refuse),
        ["an unknown voter may be a netcd"] = (LostLog with { Peers = AsLearner(Among(4, Etcd, Etcd)) }, RepairStep.Wait),
        ["it ends what it has begun"] = (LostLog with { Peers = AsLearner(Among(3, Etcd, Etcd)), IsBegun = true }, RepairStep.FetchLog),
        ["a netcd's learner is no trial"] = (LostLog with { Peers = AsLearner(Among(3, Intact, Etcd)) }, RepairStep.FetchLog),
    };

    public static TheoryData<string> Cases => [.. Rows.Keys];

    [Theory]
    [MemberData(nameof(Cases))]
    public void Findings_lead_to_their_step(string row)
    {
        var (step, reason) = RepairTable.Choose(Rows[row].Found);

        Assert.Equal((Rows[row].Step, step is RepairStep.Wait or RepairStep.Refuse), (step, reason is not null));
    }

    private static RepairPeers AsLearner(RepairPeers peers) =>
        peers with { Members = peers.Members.SetItem(0, peers.Members[0] with { IsLearner = true }) };

    private static RepairPeers Among(int voters, params ClusterStatus?[] running)
    {
        MemberRecord[] members =
            [.. Enumerable.Range(1, voters).Select(static id => new MemberRecord { Id = new MemberId((ulong)id), PeerUrls = [$"{id}"] })];
        var survey = new ProbedPeers([.. running.Select((status, i) => new PeerProgram(members[i + 1].Id, new(3, 5, 0), "3.5.0", status))]);
        return new RepairPeers(new WalMetadata(members[0].Id, new ClusterId(9)), [.. members], [.. members[1..][..running.Length]], survey)
        {
            Self = [default(RemoteMember)!], // The table only asks whether there is one.
        };
    }
}
