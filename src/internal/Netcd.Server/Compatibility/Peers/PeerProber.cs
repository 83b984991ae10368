using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Logging;
using Netcd.Server.Scheduling;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>Finds out which program runs as each of the other members. It decides nothing. Thread-safe.</summary>
/// <remarks>
/// Peers are probed in the background, once per connection, since a peer that reconnects may be another program. The result is kept
/// while the peer is down.
/// </remarks>
internal sealed class PeerProber(
    ClusterMembership membership,
    IPeerTransport transport,
    IClusterInquiry inquiry,
    V3PeerMarks marks,
    TimeProvider time,
    ILogger logger,
    CancellationToken stopping)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly Dictionary<MemberId, Peer> _peers = [];
    private bool _isStarted;
    private bool _wasAlone;

    /// <summary>Raised at each tick and after each successful probe, one at a time.</summary>
    public event Action<KnownPeers>? Observed;

    /// <summary>Raised with the result of each successful probe.</summary>
    public event Action<PeerProgram>? Probed;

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
        // A joining member seems to have no peers until it has applied the membership.
        if (!_isStarted || (membership.IsAlone ? _wasAlone : membership.Current.Members.Count <= 1))
        {
            return;
        }

        _wasAlone = membership.IsAlone;
        lock (_gate)
        {
            var peers = Read();
            Observed?.Invoke(peers);
            foreach (var known in peers.Others)
            {
                var peer = _peers[known.Id];
                if (known.HasReconnected || IsRetryDue(known, peer.ProbedAt) || (known.Record.HasPublished && !peer.HadPublished))
                {
                    _ = ProbeAsync(known.Id);
                }

                peer.HadPublished = known.Record.HasPublished;
            }
        }
    }

    public KnownPeers Read()
    {
        lock (_gate)
        {
            var cluster = membership.Current;
            foreach (var removed in _peers.Keys.Where(id => !cluster.Members.ContainsKey(id)).ToList())
            {
                _peers.Remove(removed);
                marks.Write(removed, V3Support.Unknown);
            }

            return new KnownPeers(cluster, membership.Id, [.. cluster.Members.Remove(membership.Id).Values.Select(Describe)]);
        }
    }

    /// <summary>Returns null for what is not another member.</summary>
    public KnownPeer? Find(MemberId id)
    {
        lock (_gate)
        {
            return id != membership.Id && membership.Current.Members.TryGetValue(id, out var record) ? Describe(record) : null;
        }
    }

    /// <summary>Whether a peer was an etcd when it was last probed.</summary>
    public bool IsEtcd(MemberId id) => Find(id)?.Support == V3Support.Etcd;

    /// <summary>Whether a peer waits for a read index before it renews a lease. Every netcd that has v3 users does.</summary>
    public bool ConfirmsRenewals(MemberId id) => Find(id) is { Support: V3Support.KeepsV3AndUsers, IsConfirmed: true };

    /// <summary>Probes a peer, or joins the probe in flight. The task never fails.</summary>
    public Task ProbeAsync(MemberId id)
    {
        lock (_gate)
        {
            if (Find(id) is not { } known)
            {
                return Task.CompletedTask;
            }

            var peer = _peers[id];
            return peer.Probe.JoinAsync(() => RunProbeAsync(peer, known));
        }
    }

    /// <summary>A proxy in front of a netcd may hide its status, so that it looks like an etcd.</summary>
    private bool IsRetryDue(KnownPeer peer, long probedAt) =>
        peer is { IsAbsent: false } and not { IsConfirmed: true, Support: V3Support.KeepsV3AndUsers }
        && time.GetElapsedTime(probedAt) >= RetryInterval;

    private KnownPeer Describe(MemberRecord record)
    {
        if (!_peers.TryGetValue(record.Id, out var peer))
        {
            peer = new Peer
            {
                Known = new KnownPeer(record) { Support = marks.Read(record.Id) },
                HadPublished = record.HasPublished,
                Probe = new BackgroundJob($"probe of member {record.Id}", JobFailure.IsLogged, time, logger),
            };
            _peers.Add(record.Id, peer);
        }

        return peer.Known with { Record = record, Connection = transport.ActiveSince(record.Id), IsBeingProbed = peer.Probe.IsRunning };
    }

    private async Task RunProbeAsync(Peer peer, KnownPeer before)
    {
        peer.ProbedAt = time.GetTimestamp();
        peer.Known = before with
        {
            IsConfirmed = false,
            ProbedConnection = before.Connection,
            FailedProbes = before.HasReconnected ? 0 : before.FailedProbes,
        };
        var program = await PeerProgram.QueryAsync(before.Record, inquiry, ProbeTimeout, stopping);
        lock (_gate)
        {
            // An etcd has a version but no status. So may a netcd that is still starting, and has not connected yet.
            if (program is null || (program.Status is null && before.IsAbsent))
            {
                peer.Known = peer.Known with { FailedProbes = peer.Known.FailedProbes + 1 };
                return;
            }

            if (program.LacksV2 && before.Program?.Release != program.Release)
            {
                MemberLog.PeerLacksV2(logger, program.Id, program.Release);
            }

            peer.Known = peer.Known with
            {
                Program = program,
                Support = program.Support,
                SeenConnection = before.Connection,
                IsConfirmed = true,
                FailedProbes = 0,
            };
            marks.Write(program.Id, program.Support);
            Probed?.Invoke(program);
            Observed?.Invoke(Read());
        }
    }

    private sealed class Peer
    {
        public required KnownPeer Known { get; set; }

        public bool HadPublished { get; set; }

        public long ProbedAt { get; set; }

        public required BackgroundJob Probe { get; init; }
    }
}
