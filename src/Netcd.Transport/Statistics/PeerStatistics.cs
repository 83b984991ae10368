using System.Collections.Concurrent;
using Netcd.Raft;

namespace Netcd.Transport.Statistics;

/// <summary>How many appends went in and out, and how each follower takes them. Thread-safe.</summary>
public sealed class PeerStatistics(TimeProvider time)
{
    private readonly ConcurrentDictionary<MemberId, FollowerLatency> _followers = new();
    private readonly ConcurrentDictionary<MemberId, PeerTraffic> _traffic = new();

    public AppendTraffic Sent { get; } = new(time);

    public AppendTraffic Received { get; } = new(time);

    /// <summary>The members that are talked to, by ID.</summary>
    public IReadOnlyList<FollowerStatistics> Followers() =>
        [.. _followers.OrderBy(pair => pair.Key).Select(pair => pair.Value.Read(pair.Key))];

    /// <summary>The traffic with each member, and with strangers that were answered, by ID.</summary>
    public IReadOnlyList<PeerTraffic> Traffic() => [.. _traffic.Values.OrderBy(traffic => traffic.Member)];

    internal FollowerLatency Follower(MemberId member) =>
        _followers.GetOrAdd(member, static _ => new FollowerLatency());

    internal PeerTraffic TrafficWith(MemberId member) =>
        _traffic.GetOrAdd(member, static id => new PeerTraffic(id));

    /// <summary>Notes what came on a request; nothing happens if the sender is none of those that are talked to.</summary>
    internal void NoteReceived(MemberId from, long bytes) => _traffic.GetValueOrDefault(from)?.Received(bytes);

    internal void Forget(MemberId member)
    {
        _followers.TryRemove(member, out _);
        _traffic.TryRemove(member, out _);
    }
}
