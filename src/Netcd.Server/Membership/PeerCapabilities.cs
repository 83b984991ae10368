using System.Text.Json;
using Netcd.Disk;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Raft;
using Netcd.Server.Driver;
using Netcd.Server.Proposals;
using Netcd.Transport;
using Netcd.Transport.Inquiry;
using Netcd.Wire;

namespace Netcd.Server.Membership;

/// <summary>
/// Blocks the first v3 write until every member is known to keep v3 data, and the first v3 user or role until every member is known to
/// enforce them: any other member would stop at that entry. Thread-safe.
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
    DriverInbox inbox,
    TimeProvider time,
    CancellationToken stopping)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<MemberId, Peer> _peers = [];
    private bool _isStarted;

    private enum Support
    {
        Unknown,
        KeepsV3AndUsers,
        KeepsV3,
        NetcdWithoutV3,
        Etcd,
    }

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
        if (!_isStarted || IsAlone)
        {
            return;
        }

        lock (_gate)
        {
            foreach (var peer in UpdatePeers())
            {
                var isInDoubt = HasKeys ? peer.Support == Support.Unknown : !KeepsV3(peer.Support);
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
                var unconfirmed = UpdatePeers().FindAll(
                    peer => !Accepts(peer.Support, kind) || HasReconnected(peer) || !peer.Probe.IsCompleted);
                isFinal = round > 1 || unconfirmed.TrueForAll(static peer => peer.Probe.IsCompleted);
                probes = Task.WhenAll(unconfirmed.Select(Probe));
            }

            await probes.WaitAsync(cancellationToken);
            lock (_gate)
            {
                var incapable = UpdatePeers().Find(peer => !Accepts(peer.Support, kind));
                if (incapable is null || isFinal)
                {
                    return incapable is not null && IsChecked(kind) ? NotCapable(incapable, kind) : null;
                }
            }
        }

        return null;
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

    /// <summary>Whether a peer was an etcd when it was last probed.</summary>
    public bool IsEtcd(MemberId id)
    {
        lock (_gate)
        {
            return _peers.GetValueOrDefault(id)?.Support == Support.Etcd;
        }
    }

    private static bool KeepsV3(Support support) => support is Support.KeepsV3 or Support.KeepsV3AndUsers;

    private static ProposalResult.Failed NotCapable(Peer peer, EntryKind kind)
    {
        var problem = peer.Support switch
        {
            Support.NetcdWithoutV3 => "is a netcd that keeps no v3 data (an older one, or one with --allow-v3-keys)",
            Support.KeepsV3 => "is an older netcd that knows no v3 users",
            Support.Etcd => "is an etcd",
            _ => "has not responded yet, or is an etcd",
        };
        return new ProposalResult.Failed(
            $"etcdserver: not capable: member {peer.Record.Id} at {string.Join(',', peer.Record.PeerUrls)} {problem}; "
            + (V3CommandCodec.IsAuthChange(kind)
                ? "before the first v3 user or role every member must have run as a netcd that enforces them"
                : "before the first write of the v3 API every member must have run as a netcd that keeps v3 data"));
    }

    /// <summary>Once the store has a key or a user, it is too late to protect a member from another one.</summary>
    private bool IsChecked(EntryKind kind) => !IsAlone && (V3CommandCodec.IsAuthChange(kind)
        ? !revisions.Auth.IsUsed
        : !HasKeys && !(kind == EntryKind.Authenticate && revisions.Auth.IsUsed));

    private bool Accepts(Support support, EntryKind kind) => V3CommandCodec.IsAuthChange(kind)
        ? support == Support.KeepsV3AndUsers || (support == Support.Etcd && HasKeys)
        : KeepsV3(support);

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
        (peer.ProbedConnection, peer.ProbedAt) = (transport.ActiveSince(peer.Record.Id), time.GetTimestamp());
        foreach (var url in peer.Record.PeerUrls)
        {
            if (await QuerySupportAsync(url, isConnected: peer.ProbedConnection is not null) is not Support.Unknown and var support)
            {
                lock (_gate)
                {
                    peer.Support = support;
                    Persist(peer.Record.Id, support);
                }

                return;
            }
        }
    }

    private async Task<Support> QuerySupportAsync(string url, bool isConnected)
    {
        try
        {
            // An etcd has a version but no status. The status is read again in case the peer has only just come up.
            var status = await inquiry.GetStatusAsync(url, ProbeTimeout, stopping);
            if (status is null && (!isConnected || await inquiry.GetVersionAsync(url, ProbeTimeout, stopping) is null))
            {
                return Support.Unknown;
            }

            if ((status ?? await inquiry.GetStatusAsync(url, ProbeTimeout, stopping)) is not { } json)
            {
                return Support.Etcd;
            }

            using var document = JsonDocument.Parse(json);
            return document.RootElement is { ValueKind: JsonValueKind.Object } root && root.TryGetProperty("v3Revision", out _)
                ? root.TryGetProperty("v3AuthEnabled", out _) ? Support.KeepsV3AndUsers : Support.KeepsV3
                : Support.NetcdWithoutV3;
        }
        catch (Exception failure) when (failure is JsonException or OperationCanceledException)
        {
            return Support.Unknown;
        }
    }

    private void Persist(MemberId peer, Support support) => inbox.Post(() =>
    {
        try
        {
            directory.SetV3AuthPeer(peer, support == Support.KeepsV3AndUsers);
            directory.SetV3Peer(peer, KeepsV3(support));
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

        public bool HadPublished { get; set; }

        public DateTimeOffset? ProbedConnection { get; set; }

        public long ProbedAt { get; set; }

        public Task Probe { get; set; } = Task.CompletedTask;
    }
}
