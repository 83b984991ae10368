using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Transport.Statistics;

namespace Netcd.Transport;

/// <summary>Sends Raft messages to peers. All methods are thread-safe and non-blocking.</summary>
/// <remarks>
/// Delivery is best effort: a message that cannot be sent is dropped and reported to <see cref="IPeerReceiver"/>, and Raft retries it.
/// Messages to one peer on one route stay in order.
/// </remarks>
public interface IPeerTransport : IAsyncDisposable
{
    /// <summary>The append statistics for <c>/v2/stats</c>.</summary>
    PeerStatistics Statistics { get; }

    /// <summary>Connects to a peer. Does nothing if the peer is already known.</summary>
    /// <param name="member">The peer's ID.</param>
    /// <param name="peerUrls">Its peer URLs, such as <c>http://10.0.0.1:2380</c>; at least one.</param>
    void AddPeer(MemberId member, IReadOnlyList<string> peerUrls);

    /// <summary>Changes a peer's URLs. Does nothing if the peer is unknown.</summary>
    void UpdatePeer(MemberId member, IReadOnlyList<string> peerUrls);

    /// <summary>Closes all connections to a member that left the cluster.</summary>
    void RemovePeer(MemberId member);

    /// <summary>Sends messages other than snapshots. Messages to unknown members are dropped.</summary>
    void Send(IReadOnlyList<Message> messages);

    /// <summary>Sends a snapshot separately from other messages and reports the outcome to the receiver.</summary>
    void SendSnapshot(Message message, ISnapshotContent content);

    /// <summary>Returns the time since which the peer has been continuously reachable, or null if it is unreachable.</summary>
    ConnectionStart? ActiveSince(MemberId member);

    /// <summary>Returns whether the peer has a stream open that it has dialed, which proves that it reaches this member's URL.</summary>
    bool IsDialedBy(MemberId member) => ActiveSince(member) is not null;
}
