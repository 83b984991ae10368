using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Logging;
using Netcd.Transport;
using Netcd.Transport.Inquiry;
using Netcd.Wire;

namespace Netcd.Server.Proposals;

/// <summary>
/// Refuses the first v3 write beside a member that keeps no v3 data, and the first v3 user or role beside one that does not enforce
/// them: an older netcd would stop at that entry. Tracks the releases of the etcds among the members. Thread-safe.
/// </summary>
/// <remarks>
/// Peers are probed in the background, once per connection, since a peer that reconnects may be another program. The result is kept
/// while the peer is down, and across restarts.
/// </remarks>
internal sealed class PeerCapabilities(
    ClusterMembership membership,
    MvccReader revisions,
    IPeerTransport transport,
    IClusterInquiry inquiry,
    DataDirectory directory,
    EtcdReleaseHistory etcdReleases,
    PlayedVersion played,
    RaftNode node,
    DriverInbox inbox,
    TimeProvider time,
    ILogger logger,
    CancellationToken stopping)
{
    /// <summary>After this many failed probes on one connection, a peer is taken for one that will not say what it is.</summary>
    private const int FailedProbesMax = 3;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<MemberId, Peer> _peers = [];
    private bool _isStarted;
    private volatile Version? _etcdRelease;
    private volatile PeerProgram? _etcdWithoutV2;
    private volatile MemberId[] _mayLackV3 = [];

    private enum Support
    {
        Unknown,
        KeepsV3AndUsers,
        KeepsV3,
        NetcdWithoutV3,
        Etcd,
    }

    /// <summary>The rules for an entry that this member proposes: those of the etcds, if there may be any.</summary>
    /// <remarks>In a cluster of version 3.7 only a 3.7 can be a member, or replay the log later.</remarks>
    public ApplyRules ProposalRules
    {
        get
        {
            var release = IsAlone ? null : _etcdRelease;
            return membership.Current.Features.ChecksTxnRanges && !EtcdFeatures.Of(release).ChecksTxnRanges
                ? EtcdApplyRules.Of(AnnouncedVersion.Etcd37.Server)
                : release is null ? ApplyRules.SkipsRangeErrors : EtcdApplyRules.Of(release);
        }
    }

    /// <summary>A member that was an etcd 3.6 or later when it was last probed, or null.</summary>
    public PeerProgram? EtcdWithoutV2 => IsAlone ? null : _etcdWithoutV2;

    private bool IsAlone => membership.Current.Members.Count <= 1;

    private bool HasKeys => revisions.CurrentRevision > 1;

    /// <summary>Starts background probes, once the log has been replayed.</summary>
    public void Start()
    {
        _isStarted = true;
        membership.Changed += ProbeInBackground;
        ProbeInBackground();
    }

    /// <summary>Probes the peers that have connected or published themselves. Driver thread, at each tick.</summary>
    public void ProbeInBackground()
    {
        // A joining member seems alone until it has applied the membership. A member that is alone records that the etcds have left.
        if (!_isStarted || (IsAlone && !(etcdReleases.Present is not null && membership.Current.Members.ContainsKey(membership.Id))))
        {
            if (_isStarted && membership.IsAlone)
            {
                played.FollowEtcds(lowest: null);
            }

            return;
        }

        lock (_gate)
        {
            var peers = UpdatePeers();
            Summarize(peers);
            foreach (var peer in peers)
            {
                // A proxy in front of a netcd may hide its status, so that it looks like an etcd.
                var isInDoubt = peer.Support is Support.Unknown or Support.Etcd || !peer.IsConfirmed
                    || (!HasKeys && !KeepsV3(peer.Support));
                var isRetryDue = isInDoubt && time.GetElapsedTime(peer.ProbedAt) >= RetryInterval;
                if (HasReconnected(peer) || (isRetryDue && transport.ActiveSince(peer.Record.Id) is not null)
                    || (peer.Record.HasPublished && !peer.HadPublished))
                {
                    _ = Probe(peer);
                }

                peer.HadPublished = peer.Record.HasPublished;
            }
        }
    }

    /// <summary>Returns why a v3 request may not be proposed yet, or null. Concurrent callers share their probes.</summary>
    public async ValueTask<ProposalResult.Failed?> FindObstacleAsync(EntryKind kind, CancellationToken cancellationToken)
    {
        // A probe that was in flight may have begun before its peer was up, so a second round follows it.
        for (var round = 1; IsChecked(kind); round++)
        {
            bool isFinal;
            Task probes;
            lock (_gate)
            {
                var peers = UpdatePeers();
                var skipsAbsent = FindIncapable(peers, kind) is null; // Their probes may take until the timeout.
                var unconfirmed = peers.FindAll(
                    peer => (!Accepts(peer.Support, kind) || peer.Support == Support.Etcd || HasReconnected(peer)
                        || !peer.Probe.IsCompleted) && !(skipsAbsent && IsAbsent(peer)));
                isFinal = round > 1 || unconfirmed.TrueForAll(static peer => peer.Probe.IsCompleted);
                probes = Task.WhenAll(unconfirmed.Select(Probe));
            }

            await probes.WaitAsync(cancellationToken);
            lock (_gate)
            {
                var incapable = FindIncapable(UpdatePeers(), kind);
                if (incapable is null || isFinal)
                {
                    return incapable is not null && IsChecked(kind) ? NotCapable(incapable, kind) : null;
                }
            }
        }

        return null;
    }

    /// <summary>Whether a peer is not known to apply every v3 entry. Takes no lock.</summary>
    public bool MayLackV3(MemberId id) => _mayLackV3.AsSpan().Contains(id);

    /// <summary>
    /// Returns whether a peer may be sent v3 data, or else v3 users. Returns null, and probes the peer, if that is not known yet.
    /// </summary>
    public bool? MayReceive(MemberId id, bool users)
    {
        lock (_gate)
        {
            var peers = UpdatePeers();
            if (peers.Find(peer => peer.Record.Id == id) is not { } peer || IsMute(peer))
            {
                return true;
            }

            if (peer.Support == Support.Unknown)
            {
                _ = IsAbsent(peer) ? null : Probe(peer);
                return null;
            }

            // If no quorum is left without those that stop, withholding would stop the v2 API too.
            return !Stops(peer) || !IsQuorum(peers, other => !Stops(other));
        }

        // A current netcd keeps no v3 data only with --allow-v3-keys, and then skips it.
        bool Stops(Peer peer) => users
            ? peer.Support is Support.KeepsV3 or Support.NetcdWithoutV3
            : peer is { Support: Support.NetcdWithoutV3, Program.IsOlderNetcd: true };
    }

    /// <summary>
    /// Returns whether a peer would enforce the users in a snapshot. Returns null, and probes the peer, if that is not known yet.
    /// </summary>
    public bool? EnforcesUsers(MemberId id)
    {
        lock (_gate)
        {
            if (UpdatePeers().Find(peer => peer.Record.Id == id) is not { } peer)
            {
                return null;
            }

            if (peer.Support == Support.Unknown || HasReconnected(peer))
            {
                _ = Probe(peer);
            }

            return peer.Support == Support.Unknown || !peer.Probe.IsCompleted ? null
                : peer.Support is Support.KeepsV3AndUsers or Support.Etcd;
        }
    }

    /// <summary>Probes the peers that may be another program by now, or were never seen.</summary>
    public Task RefreshAsync(bool skipsAbsent)
    {
        lock (_gate)
        {
            return Task.WhenAll(UpdatePeers()
                .FindAll(peer => (!peer.IsConfirmed || HasReconnected(peer)) && !(skipsAbsent && IsAbsent(peer))).Select(Probe));
        }
    }

    /// <summary>Returns a member that has not responded since this one started, and that a v2 write must wait for; or null.</summary>
    /// <remarks>The write would cut off an etcd. One that is merely absent is no reason to wait, unless the quorum needs it.</remarks>
    public MemberRecord? FindUnseen()
    {
        lock (_gate)
        {
            var peers = UpdatePeers();
            var hasQuorum = IsQuorum(peers, static peer => peer.Program is not null);
            return peers.Find(peer => peer.Program is null
                && (!hasQuorum || IsMute(peer) || (peer.Record.HasPublished && etcdReleases.Present is not null)))?.Record;
        }
    }

    /// <summary>Whether every peer was a netcd later than 0.1.0 when it was last probed.</summary>
    /// <remarks>From cluster version 3.6 on, a peer that was not seen is one too, or gets no v2 entry: 0.1.0 does not run there.</remarks>
    public bool AreAllCurrentNetcds()
    {
        lock (_gate)
        {
            return UpdatePeers().TrueForAll(peer => peer.Program is { Status: not null, IsOlderNetcd: false }
                || (peer.Program is null && membership.Current.Features.LacksV2));
        }
    }

    /// <summary>Returns what a peer said on its present connection, or null. Probes it if that connection is new.</summary>
    /// <param name="id">The peer.</param>
    /// <param name="isPending">Whether the result is yet to come. False with null: it is connected, and does not say.</param>
    public PeerProgram? FindConnected(MemberId id, out bool isPending)
    {
        lock (_gate)
        {
            if (_peers.GetValueOrDefault(id) is not { } peer || transport.ActiveSince(id) is not { } since)
            {
                isPending = true;
                return null;
            }

            if (since != peer.ProbedConnection)
            {
                _ = Probe(peer);
            }

            isPending = since != peer.ProbedConnection || (!peer.Probe.IsCompleted && peer.SeenOn != since);
            return peer.SeenOn == since ? peer.Program : null;
        }
    }

    /// <summary>Whether a peer was an etcd when it was last probed.</summary>
    public bool IsEtcd(MemberId id)
    {
        lock (_gate)
        {
            return _peers.GetValueOrDefault(id)?.Support == Support.Etcd;
        }
    }

    /// <summary>Whether a peer waits for a read index before it renews a lease. Every netcd that has v3 users does.</summary>
    public bool ConfirmsRenewals(MemberId id)
    {
        lock (_gate)
        {
            return _peers.GetValueOrDefault(id) is { Support: Support.KeepsV3AndUsers, IsConfirmed: true };
        }
    }

    private static bool KeepsV3(Support support) => support is Support.KeepsV3 or Support.KeepsV3AndUsers or Support.Etcd;

    private static ProposalResult.Failed NotCapable(Peer peer, EntryKind kind)
    {
        var problem = peer.Support switch
        {
            Support.NetcdWithoutV3 => "is a netcd that keeps no v3 data (0.1.0 at commit 12f1fac, or one with --allow-v3-keys)",
            Support.KeepsV3 => "is netcd 0.1.0 at commit b245ae1, which knows no v3 users",
            _ => "has not responded yet",
        };
        return new ProposalResult.Failed(
            $"etcdserver: not capable: member {peer.Record.Id} at {string.Join(',', peer.Record.PeerUrls)} {problem}; "
            + (V3CommandCodec.IsAuthChange(kind)
                ? "before the first v3 user or role every member must have run as an etcd or a netcd that enforces them"
                : "before the first write of the v3 API every member must have run as an etcd or a netcd that keeps v3 data"));
    }

    /// <summary>Once the store has a key or a user, it is too late to protect a member from another one.</summary>
    private bool IsChecked(EntryKind kind) => !IsAlone && (V3CommandCodec.IsAuthChange(kind)
        ? !revisions.Auth.IsUsed
        : !HasKeys && !(kind == EntryKind.Authenticate && revisions.Auth.IsUsed));

    /// <summary>No netcd without v3 data runs at version 3.6 unless it is told to, so a silent member blocks no key there.</summary>
    private bool Accepts(Support support, EntryKind kind) => V3CommandCodec.IsAuthChange(kind)
        ? support is Support.KeepsV3AndUsers or Support.Etcd
        : KeepsV3(support) || (support == Support.Unknown && membership.Current.Features.LacksV2);

    /// <summary>A peer that is merely absent stops nothing while the others are a quorum: the leader protects it when it comes.</summary>
    private Peer? FindIncapable(List<Peer> peers, EntryKind kind)
    {
        var incapable = peers.FindAll(peer => !Accepts(peer.Support, kind));
        return incapable.Find(peer => peer.Support != Support.Unknown || IsMute(peer))
            ?? (IsQuorum(peers, peer => Accepts(peer.Support, kind)) ? null : incapable.FirstOrDefault());
    }

    /// <summary>Whether this member and the selected peers are a majority of the voters.</summary>
    private bool IsQuorum(List<Peer> peers, Predicate<Peer> isSelected)
    {
        var voters = peers.FindAll(static peer => !peer.Record.IsLearner);
        var self = membership.Self is { IsLearner: false } ? 1 : 0;
        return voters.FindAll(isSelected).Count + self > (voters.Count + self) / 2;
    }

    private bool IsAbsent(Peer peer) => transport.ActiveSince(peer.Record.Id) is null;

    private bool IsMute(Peer peer) => peer.FailedProbes >= FailedProbesMax && !IsAbsent(peer) && !HasReconnected(peer);

    private bool HasReconnected(Peer peer) => transport.ActiveSince(peer.Record.Id) is { } since && since != peer.ProbedConnection;

    /// <summary>Syncs the peer table with the membership, and returns the other members.</summary>
    private List<Peer> UpdatePeers()
    {
        var members = membership.Current.Members;
        foreach (var removed in _peers.Keys.Where(id => !members.ContainsKey(id)).ToList())
        {
            _peers.Remove(removed);
            Persist(removed, Support.Unknown);
        }

        var others = new List<Peer>();
        foreach (var record in members.Values.Where(record => record.Id != membership.Id))
        {
            if (!_peers.TryGetValue(record.Id, out var peer))
            {
                var support = !directory.IsV3Peer(record.Id) ? Support.Unknown
                    : directory.IsV3AuthPeer(record.Id) ? Support.KeepsV3AndUsers
                    : Support.KeepsV3;
                _peers[record.Id] = peer = new Peer { Record = record, Support = support, HadPublished = record.HasPublished };
            }

            peer.Record = record;
            others.Add(peer);
        }

        return others;
    }

    private Task Probe(Peer peer) => peer.Probe.IsCompleted ? peer.Probe = ProbeAsync(peer) : peer.Probe;

    private async Task ProbeAsync(Peer peer)
    {
        peer.IsConfirmed = false;
        if (HasReconnected(peer))
        {
            peer.FailedProbes = 0;
        }

        (peer.ProbedConnection, peer.ProbedAt) = (transport.ActiveSince(peer.Record.Id), time.GetTimestamp());
        if (await QueryAsync(peer.Record, isConnected: peer.ProbedConnection is not null) is not { } program)
        {
            peer.FailedProbes++;
            return;
        }

        lock (_gate)
        {
            if (program.LacksV2 && peer.Program?.Release != program.Release)
            {
                MemberLog.PeerLacksV2(logger, program.Id, program.Release);
            }

            (peer.Program, peer.IsConfirmed, peer.SeenOn) = (program, true, peer.ProbedConnection);
            peer.FailedProbes = 0;
            peer.Support = program.Status switch
            {
                null => Support.Etcd,
                { KeepsV3: false } => Support.NetcdWithoutV3,
                { KeepsUsers: false } => Support.KeepsV3,
                _ => Support.KeepsV3AndUsers,
            };
            if (directory.KeepsV3Data)
            {
                Persist(peer.Record.Id, peer.Support);
            }

            Summarize(UpdatePeers());
        }
    }

    private async Task<PeerProgram?> QueryAsync(MemberRecord member, bool isConnected)
    {
        try
        {
            // An etcd has a version but no status. So may a netcd that is still starting, and has not connected yet.
            return await PeerProgram.QueryAsync(member, inquiry, ProbeTimeout, stopping) is { } program
                && (program.Status is not null || isConnected)
                ? program
                : null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Derives the apply rules, the played version and whether v2 writes are safe from the etcd members' releases.</summary>
    private void Summarize(List<Peer> peers)
    {
        var etcds = peers.Select(static peer => peer.Program).OfType<PeerProgram>().Where(static program => program.IsEtcd3).ToList();
        var release = EtcdReleaseHistory.Prevailing(etcds.Select(static etcd => etcd.Release));
        var hasUnseenPeer = peers.Exists(static peer => peer.Program is null);
        if (release is not null && release != etcdReleases.Present && directory.KeepsV3Data)
        {
            PostWrite(() => etcdReleases.Follow(node.AppliedIndex + 1, release));
        }
        else if (release is null && !hasUnseenPeer && etcdReleases.Present is not null)
        {
            PostWrite(etcdReleases.RecordDeparture);
        }

        _etcdRelease = release ?? (hasUnseenPeer ? etcdReleases.Present : null);
        _mayLackV3 = directory.KeepsV3Data
            ? [.. from peer in peers where peer.Support is not (Support.KeepsV3AndUsers or Support.Etcd) select peer.Record.Id]
            : [];
        _etcdWithoutV2 = etcds.Find(static etcd => etcd.LacksV2);
        if (etcds.Count > 0 || !hasUnseenPeer)
        {
            played.FollowEtcds(etcds.Min(static etcd => etcd.Release));
        }
    }

    private void Persist(MemberId peer, Support support) => PostWrite(() =>
    {
        directory.SetV3AuthPeer(peer, support is Support.KeepsV3AndUsers or Support.Etcd);
        directory.SetV3Peer(peer, KeepsV3(support));
    });

    private void PostWrite(Action write) => inbox.Post(() =>
    {
        try
        {
            write();
        }
        catch (IOException)
        {
            // The next probe tries again, and the log's own writes report a failing disk.
        }
    });

    private sealed class Peer
    {
        public required MemberRecord Record { get; set; }

        public Support Support { get; set; }

        /// <summary>What it said in this run; null until then.</summary>
        public PeerProgram? Program { get; set; }

        /// <summary>Whether the last probe succeeded. Otherwise the peer may be another program by now.</summary>
        public bool IsConfirmed { get; set; }

        /// <summary>The connection on which it said that.</summary>
        public DateTimeOffset? SeenOn { get; set; }

        /// <summary>How many probes in a row have failed on the present connection.</summary>
        public int FailedProbes { get; set; }

        public bool HadPublished { get; set; }

        public DateTimeOffset? ProbedConnection { get; set; }

        public long ProbedAt { get; set; }

        public Task Probe { get; set; } = Task.CompletedTask;
    }
}
