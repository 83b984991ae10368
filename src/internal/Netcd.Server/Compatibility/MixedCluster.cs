using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Applying;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Compatibility.Proposing;
using Netcd.Server.Compatibility.Sending;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.State;
using Netcd.Transport;
using Netcd.Transport.Inquiry;
using Netcd.Wire;

namespace Netcd.Server.Compatibility;

/// <summary>Wires up what a member needs only in a cluster whose members run different programs. Thread-safe.</summary>
internal sealed class MixedCluster
{
    private readonly VersionChoice _versionChoice;
    private readonly AppliedState _state;
    private readonly V3Gate _v3Gate;
    private readonly V3EntryFilter _v3Filter;
    private readonly ILogger _logger;

    public MixedCluster(
        ClusterMembership membership,
        AppliedState state,
        VersionChoice versionChoice,
        OldPeerGate oldPeers,
        DataDirectory directory,
        RaftNode node,
        IPeerTransport transport,
        IClusterInquiry inquiry,
        Action<Action> postToDriver,
        TimeProvider time,
        ILogger logger,
        CancellationToken stopping)
    {
        (_versionChoice, _state, OldPeers, _logger) = (versionChoice, state, oldPeers, logger);
        var writer = new MarkerWriter(postToDriver);
        Releases = new EtcdReleaseHistory(directory.EtcdReleases);
        if (Releases.Present is not null)
        {
            // An entry that an earlier netcd may have applied in this directory keeps its result.
            Releases.SortLikeGo(!directory.Startup.IsFromEtcd ? node.Last.Index + 1
                : Releases.ReleaseAt(state.ConsistentIndex) is null ? 1 // The etcd has applied the entries up to there.
                : state.ConsistentIndex + 1);
        }

        Rules = new ApplyRuleChoice(Releases, membership);
        Prober = new PeerProber(membership, transport, inquiry, new V3PeerMarks(directory, writer), time, logger, stopping);
        Etcds = new EtcdMembers(membership, Releases, versionChoice, node, writer, directory.KeepsV3Data);
        V2Gate = new V2Gate(membership, versionChoice, Releases, Etcds, Prober, state.V2Store);
        _v3Gate = new V3Gate(membership, state.V3Store, Prober);
        _v3Filter = new V3EntryFilter(Prober, state.V3Store, directory.KeepsV3Data, logger);
        Prober.Observed += oldPeers.Observe;
        Prober.Observed += Etcds.Observe;
        Prober.Observed += _v3Filter.Observe;
    }

    public PeerProber Prober { get; }

    public EtcdMembers Etcds { get; }

    public EtcdReleaseHistory Releases { get; }

    public OldPeerGate OldPeers { get; }

    /// <summary>Decides whether a v2 entry may be proposed.</summary>
    public V2Gate V2Gate { get; }

    /// <summary>Decides by which rules an entry is applied.</summary>
    public ApplyRuleChoice Rules { get; }

    /// <inheritdoc cref="V3Gate.FindRefusalAsync"/>
    public ValueTask<string?> FindV3RefusalAsync(EntryKind kind, CancellationToken cancellationToken) =>
        _v3Gate.FindRefusalAsync(kind, cancellationToken);

    /// <summary>Returns the rules that a proposal names. Most kinds of entry need none.</summary>
    public ApplyRules ProposalRulesFor(EntryKind kind) => kind switch
    {
        EntryKind.Txn or EntryKind.LeaseRevoke => Etcds.ProposalRules,
        EntryKind.RoleGrantPermission => Etcds.GrantRules,
        _ => ApplyRules.None,
    };

    /// <summary>Creates what decides whether a message may be sent.</summary>
    /// <param name="receiver">Learns of a withheld snapshot.</param>
    /// <param name="discardThrough">Discards the log up to an index. It must wait for the end of the current Ready.</param>
    public SendFilter CreateSendFilter(IPeerReceiver receiver, Action<ulong> discardThrough) =>
        new(new V2EntryFilter(V2Gate, _versionChoice, Prober, _state.V2Store, discardThrough, _logger), _v3Filter, OldPeers, receiver);
}
