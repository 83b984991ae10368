using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Logging;

namespace Netcd.Server.V3.Corruption;

/// <summary>Locks the clients out of a member whose keys differ from those of an agreeing quorum. Driver thread only.</summary>
/// <remarks>
/// The proof is one claim that a quorum of voters shares, so members with three different states all keep serving. The lockout outlasts a
/// restart, and ends when a quorum has this member's keys. The member keeps its vote and its data, since it may be the intact one.
/// </remarks>
internal sealed class OtherKeysGuard
{
    private readonly SharedComponents _shared;
    private readonly HashComparison _hashes;
    private readonly StateComparison _states;
    private bool _isMarked;

    public OtherKeysGuard(SharedComponents shared, HashComparison hashes, StateComparison states)
    {
        (_shared, _hashes, _states) = (shared, hashes, states);
        _isMarked = shared.Directory.Markers.HasOtherKeys;
        if (_isMarked)
        {
            Begin("found before this start");
        }
    }

    private bool IsActive => _shared.Lockout.IsBy(Guard.OtherKeys);

    private ClusterView Cluster => _shared.Membership.Current;

    /// <summary>The report of a trial reads the keys that differ from its learner.</summary>
    private bool IsLearnerOfTrial => Cluster.Members.GetValueOrDefault(_shared.Membership.Id) is { IsLearner: true }
        && Cluster.Members.Keys.Any(_shared.Mixed.Prober.IsEtcd);

    public void Tick()
    {
        if (IsActive && Cluster.IsQuorum(HasSameKeys))
        {
            _shared.Lockout.End(Guard.OtherKeys);
            MemberLog.QuorumHasSameKeys(_shared.Logger);
        }
        else if (!IsActive && (_hashes.HasClaims || _states.HasClaims) && !IsLearnerOfTrial && FindClaimOfQuorum() is { } claim)
        {
            Begin($"they have {claim}");
        }

        if (IsActive != _isMarked)
        {
            SaveMarker();
        }

        if (IsActive)
        {
            _shared.Options.Guards.Report(Guard.OtherKeys);
            HandOver();
        }
    }

    private void Begin(string evidence)
    {
        MemberLog.QuorumHasOtherKeys(_shared.Logger, evidence);
        _shared.Lockout.Begin(Guard.OtherKeys);
    }

    private string? FindClaimOfQuorum() =>
        Cluster.Members.Keys.SelectMany(ClaimsOf).FirstOrDefault(claim => Cluster.IsQuorum(peer => ClaimsOf(peer).Contains(claim)));

    private IEnumerable<string> ClaimsOf(MemberId peer) => [.. _hashes.KeysOf(peer)?.Claims ?? [], .. _states.KeysOf(peer)?.Claims ?? []];

    /// <summary>It takes both comparisons: a sample misses other values, and a hash misses v2 and the revisions after its own.</summary>
    private bool HasSameKeys(MemberId member) => member == _shared.Membership.Id || (_hashes.KeysOf(member) is { AreEqual: true }
        && (_states.KeysOf(member)?.AreEqual ?? _shared.Mixed.Prober.Find(member) is not { Program.Status.Samples: not null }));

    private void SaveMarker()
    {
        try
        {
            _shared.Directory.Markers.HasOtherKeys = IsActive;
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
        var (node, successors) = (_shared.Node, _shared.Successors);
        if (node is { Role: RaftRole.Leader, IsTransferringLeadership: false })
        {
            successors.HandOver(follower => _hashes.KeysOf(follower.Id) is not { AreEqual: true } && !successors.WasTried(follower.Id));
        }
    }
}
