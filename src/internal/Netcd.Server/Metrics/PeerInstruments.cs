using System.Diagnostics.Metrics;
using System.Globalization;
using Netcd.Raft;
using Netcd.Server.Counters;
using Netcd.Transport.Statistics;

namespace Netcd.Server.Metrics;

/// <summary>Metrics for peer traffic, under etcd's names. A member without peers records nothing.</summary>
public sealed class PeerInstruments
{
    public const string RoundTrips = "etcd_network_peer_round_trip_time_seconds";

    private readonly Histogram<double> _roundTrips;

    internal PeerInstruments(Meter meter)
    {
        _roundTrips = DurationHistogram.Create(
            meter, RoundTrips, "Round-Trip-Time histogram between peers", TimeSpan.FromMicroseconds(100), bucketCount: 16);
        Snapshots = new SnapshotInstruments(meter);
    }

    internal SnapshotInstruments Snapshots { get; }

    /// <summary>Returns the label for traffic to a member.</summary>
    public static KeyValuePair<string, object?> To(MemberId member) => new("To", member.ToString());

    internal void RecordRoundTrip(MemberId member, TimeSpan roundTrip) => _roundTrips.Record(roundTrip.TotalSeconds, To(member));

    /// <summary>Adds the observable instruments, which read a running member.</summary>
    internal static void Add(Meter meter, Member member)
    {
        meter.CreateObservableGauge(
            "etcd_network_active_peers",
            () => member.Statistics.Peers.Select(peer => new Measurement<long>(
                member.IsActive(peer.Member) ? 1 : 0, new("Local", member.Id.ToString()), new("Remote", peer.Member.ToString()))),
            unit: null, "The current number of active peer connections.");
        meter.CreateObservableGauge("etcd_network_known_peers", () => KnownPeers(member), unit: null, "The current number of known peers.");
        AddCounter("etcd_network_peer_received_bytes_total", "By", "The total number of bytes received from peers.",
            peer => new(peer.ReceivedBytes, new KeyValuePair<string, object?>("From", peer.Member.ToString())));
        AddCounter("etcd_network_peer_sent_bytes_total", "By", "The total number of bytes sent to peers.",
            peer => new(peer.SentBytes, To(peer.Member)));
        AddCounter("etcd_network_peer_sent_failures_total", unit: null, "The total number of send failures from peers.",
            peer => new(peer.Failures, To(peer.Member)));
        meter.CreateObservableGauge(
            "netcd_network_duplicate_peer",
            () => member.Statistics.Peers.Select(peer => new Measurement<long>(
                peer.HasDuplicate ? 1 : 0, new KeyValuePair<string, object?>("From", peer.Member.ToString()))),
            unit: null, "Whether a second process with the peer's ID is being refused.");
        meter.CreateObservableGauge(
            "netcd_network_other_history",
            () => ListOtherHistories().DistinctBy(static other => other.Peer).Select(static other => new Measurement<long>(
                1, new("From", $"{other.Peer}"), new("local", other.Local), new("remote", other.Remote))),
            unit: null, "1 for each peer that is refused because it has another history.");
        meter.CreateObservableGauge(
            "netcd_network_setting_differs",
            () => member.DifferentSettings.Select(found => new Measurement<long>(1, To(found.Peer), new("flag", found.Flag))),
            unit: null, "1 for each flag that must agree, and for which the peer has another value.");
        AddCounter("etcd_network_disconnected_peers_total", unit: null, "The total number of disconnected peers.",
            peer => new(peer.Disconnects, new("Local", member.Id.ToString()), new("Remote", peer.Member.ToString())));
        meter.CreateObservableGauge(
            "netcd_hash_mismatch",
            () => from peer in member.Cluster.Members.Keys
                  let differs = member.V3.Corruption.Differs(peer)
                  where differs is not null
                  select new Measurement<long>(differs == true ? 1 : 0, To(peer)),
            unit: null, "Whether the keys, leases, users or roles of a peer differed from this member's at the last comparison.");
        meter.CreateObservableGauge(
            "netcd_hash_compared_revision",
            () => member.V3.Corruption.Hashes.Revisions.Select(result => new Measurement<long>(result.Revision, To(result.Member))),
            unit: null, "The revision of the last comparison of hashes with a peer.");
        meter.CreateObservableGauge(
            "netcd_hash_compared_timestamp_seconds",
            () => member.V3.Corruption.Hashes.Record.Latest.Select(
                static last => new Measurement<long>(last.Time.ToUnixTimeSeconds(), To(last.Peer))),
            unit: null, "The time of the last comparison of hashes with a peer.");
        meter.CreateObservableGauge(
            "netcd_hash_result_timestamp_seconds",
            () => member.V3.Corruption.Hashes.Record.Changes.Select(static change => new Measurement<long>(
                change.Time.ToUnixTimeSeconds(), To(change.Peer), new("result", change.Differs ? "different" : "same"),
                new("revision", change.Revision.ToString(CultureInfo.InvariantCulture)))),
            unit: null, "On a learner, the time of each comparison of hashes with a peer that had another result than the one before.");

        IEnumerable<(MemberId Peer, string Local, string Remote)> ListOtherHistories() =>
        [
            .. from peer in member.Statistics.Peers
               let theirs = peer.OtherCluster
               where theirs is not null
               select (peer.Member, $"cluster-{member.ClusterId}", $"cluster-{theirs}"),
            .. from refused in member.History.ListRefused() select (refused.Peer, $"{member.History.Own}", $"{refused.History}"),
        ];

        void AddCounter(string name, string? unit, string help, Func<PeerTraffic, Measurement<long>> read) =>
            meter.CreateObservableCounter(name, () => member.Statistics.Peers.Select(read), unit, help);
    }

    /// <summary>As in etcd: 1 for each member, this one included, and 0 for each removed one.</summary>
    private static IEnumerable<Measurement<long>> KnownPeers(Member member)
    {
        var cluster = member.Cluster;
        return cluster.Members.Keys.Concat(cluster.Removed).Select(peer => new Measurement<long>(
            cluster.Members.ContainsKey(peer) ? 1 : 0, new("Local", member.Id.ToString()), new("Remote", peer.ToString())));
    }
}
