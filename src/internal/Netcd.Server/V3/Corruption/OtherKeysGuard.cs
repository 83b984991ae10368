using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Leadership;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;

namespace Netcd.Server.V3.Corruption;

/// <summary>Locks the clients out of a member whose keys differ from those of an agreeing quorum. Driver thread only.</summary>
/// <remarks>
/// The proof is one claim that a quorum of voters shares, so members with three different states all keep serving. The lockout outlasts a
/// restart, and ends when a quorum has this member's keys. The member keeps its vote and its data, since it may be the intact one.
/// </remarks>
internal sealed class OtherKeysGuard(
    ClientLockout lockout, MemberMarkers markers, ClusterMembership membership, PeerProber prober, HashComparison hashes,
    StateComparison states, RaftNode node, SuccessorChoice successors, GuardCounters guards, ILogger logger)
{
    private bool _isMarked = markers.HasOtherKeys;

    private bool IsActive => lockout.IsBy(Guard.OtherKeys);

    private ClusterView Cluster => membership.Current;

    /// <summary>The report of a trial reads the keys that differ from its learner.</summary>
    private bool IsLearnerOfTrial => Cluster.Members.GetValueOrDefault(membership.Id) is { IsLearner: true }
        && Cluster.Members.Keys.Any(prober.IsEtcd);

    /// <summary>Continues the lockout of an earlier run. Call it before clients are served.</summary>
    public void Resume()
    {
        if (_isMarked)
        {
            Begin("found before this start");
        }
    }

    public void Tick()
    {
        if (IsActive && Cluster.IsQuorum(HasSameKeys))
        {
            lockout.End(Guard.OtherKeys);
            MemberLog.QuorumHasSameKeys(logger);
        }
        else if (!IsActive && (hashes.HasClaims || states.HasClaims) && !IsLearnerOfTrial && FindClaimOfQuorum() is { } claim)
        {
            Begin($"they have {claim}");
        }

        if (IsActive != _isMarked)
        {
            SaveMarker();
        }

        if (IsActive)
        {
            guards.Report(Guard.OtherKeys);
            HandOver();
        }
    }

    private void Begin(string evidence)
    {
        MemberLog.QuorumHasOtherKeys(logger, evidence);
        lockout.Begin(Guard.OtherKeys);
    }

    private string? FindClaimOfQuorum() =>
        Cluster.Members.Keys.SelectMany(ClaimsOf).FirstOrDefault(claim => Cluster.IsQuorum(peer => ClaimsOf(peer).Contains(claim)));

    private IEnumerable<string> ClaimsOf(MemberId peer) => [.. hashes.KeysOf(peer)?.Claims ?? [], .. states.KeysOf(peer)?.Claims ?? []];

    /// <summary>It takes both comparisons: a sample misses other values, and a hash misses v2 and the revisions after its own.</summary>
    private bool HasSameKeys(MemberId member) => member == membership.Id || (hashes.KeysOf(member) is { AreEqual: true }
        && (states.KeysOf(member)?.AreEqual ?? prober.Find(member) is not { Program.Status.StateSamples: not null }));

    private void SaveMarker()
    {
        try
        {
            markers.HasOtherKeys = IsActive;
            _isMarked = IsActive;
        }
        catch (IOException)
        {
            // The next tick tries again, and the log's own writes report a failing disk.
        }
    }

    /// <summary>A leader would pass its keys on, in snapshots and in the backup. It tries each follower once in a term.</summary>
    private void HandOver()
    {
        if (node is { Role: RaftRole.Leader, IsTransferringLeadership: false })
        {
            successors.HandOver(follower => hashes.KeysOf(follower.Id) is not { AreEqual: true } && !successors.WasTried(follower.Id));
        }
    }
}
