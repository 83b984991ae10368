using Netcd.Raft;

namespace Netcd.Transport.Inquiry;

/// <summary>Queries other members through their peer URLs for information that Raft does not carry.</summary>
/// <remarks>
/// All methods are thread-safe. A query that fails for any reason logs the reason and returns null.
/// A caller names the timeout for members that are close, and <see cref="PeerTimeouts"/> extends it.
/// </remarks>
public interface IClusterInquiry
{
    /// <summary>Gets the membership as the member at <paramref name="peerUrl"/> knows it (<c>GET /members</c>).</summary>
    Task<RemoteCluster?> GetMembersAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Gets the versions of the member at <paramref name="peerUrl"/> (<c>GET /version</c>).</summary>
    Task<RemoteVersion?> GetVersionAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Gets a member's hash of its v3 keys (<c>GET /members/hashkv</c>).</summary>
    /// <param name="peerUrl">The member's peer URL.</param>
    /// <param name="cluster">This member's cluster. A member of another one gives no hash.</param>
    /// <param name="revision">The last revision to hash, or 0 for the member's current one.</param>
    /// <param name="timeout">The request timeout.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>Null also if the member has not reached the revision, or has compacted it.</returns>
    Task<RemoteHash?> GetHashAsync(string peerUrl, ClusterId cluster, long revision, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>
    /// Gets the members' status as JSON from the netcd at <paramref name="peerUrl"/> (<c>GET /netcd/members</c>).
    /// </summary>
    /// <returns>The response body; empty if the member does not serve it, as an etcd; null on a timeout or any other failure.</returns>
    Task<byte[]?> GetStatusAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Asks the netcd at <paramref name="peerUrl"/> for revisions or entries (<c>POST /netcd/pieces</c>).</summary>
    Task<byte[]?> GetPiecesAsync(string peerUrl, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>Gets the leader's versions over a connection that then stays open for renewals.</summary>
    Task<RemoteVersion?> ConnectForRenewalsAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        Task.FromResult<RemoteVersion?>(null);

    /// <summary>Forwards a v3 lease request to the leader at <paramref name="peerUrl"/>, as etcd 3.4 does.</summary>
    /// <param name="peerUrl">The leader's peer URL.</param>
    /// <param name="path"><c>/leases</c> or <c>/leases/internal</c>.</param>
    /// <param name="request">The encoded request.</param>
    /// <param name="timeout">The request timeout.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <returns>The response body; empty if the lease does not exist, null on any other failure.</returns>
    Task<byte[]?> SendLeaseRequestAsync(
        string peerUrl, string path, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>
    /// Asks the leader at <paramref name="peerUrl"/> to promote a learner (<c>POST /members/promote/</c>). Returns false if it does
    /// not, for example because the learner has not caught up. Returns null without a verdict, as from an etcd that wants a token.
    /// </summary>
    Task<bool?> RequestPromotionAsync(
        string peerUrl, MemberId learner, TimeSpan timeout, CancellationToken cancellationToken);

    /// <summary>
    /// Resolves a URL to its addresses and ports, so that two names of one listener can be matched. Returns none if the host name does
    /// not resolve.
    /// </summary>
    Task<IReadOnlyList<string>> ResolveAsync(string peerUrl, CancellationToken cancellationToken);
}
