using System.Collections.Concurrent;
using Netcd.Raft;

namespace Netcd.Transport.Statistics;

/// <summary>Counts the appends sent and received, with latencies per follower. Thread-safe.</summary>
public sealed class PeerStatistics(TimeProvider time)
{
    private readonly ConcurrentDictionary<MemberId, FollowerLatency> _followers = new();
    private readonly ConcurrentDictionary<MemberId, PeerTraffic> _traffic = new();

    public AppendTraffic Sent { get; } = new(time);

    public AppendTraffic Received { get; } = new(time);

    /// <summary>Returns the statistics of each peer, sorted by ID.</summary>
    public IReadOnlyList<FollowerStatistics> Followers() =>
        [.. _followers.OrderBy(pair => pair.Key).Select(pair => pair.Value.Read(pair.Key))];

    /// <summary>Returns the traffic of each peer and remote, sorted by ID.</summary>
    public IReadOnlyList<PeerTraffic> Traffic() => [.. _traffic.Values.OrderBy(traffic => traffic.Member)];

    internal FollowerLatency Follower(MemberId member) =>
        _followers.GetOrAdd(member, static _ => new FollowerLatency());

    internal PeerTraffic TrafficWith(MemberId member) =>
        _traffic.GetOrAdd(member, static (id, time) => new PeerTraffic(id, time), time);

    /// <summary>Counts the bytes of a received request. Does nothing if the sender is unknown.</summary>
    internal void RecordReceived(MemberId from, long bytes) => _traffic.GetValueOrDefault(from)?.AddReceived(bytes);

    internal void Remove(MemberId member)
    {
        _followers.TryRemove(member, out _);
        _traffic.TryRemove(member, out _);
    }
}
