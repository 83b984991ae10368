using Netcd.Raft;
using Netcd.Transport.Inquiry;

namespace Netcd.Testing.Links;

/// <summary>
/// Delegates to <paramref name="inner"/>, but skips the "already bootstrapped" check. No member of a new test cluster has run before,
/// and because all start at once, each would wait a second for every other.
/// </summary>
internal sealed class SkipBootstrapCheckInquiry(IClusterInquiry inner) : IClusterInquiry
{
    public Task<RemoteCluster?> GetMembersAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        Task.FromResult<RemoteCluster?>(null);

    public Task<RemoteVersion?> GetVersionAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        inner.GetVersionAsync(peerUrl, timeout, cancellationToken);

    public Task<RemoteHash?> GetHashAsync(
        string peerUrl, ClusterId cluster, long revision, TimeSpan timeout, CancellationToken cancellationToken) =>
        inner.GetHashAsync(peerUrl, cluster, revision, timeout, cancellationToken);

    public Task<byte[]?> GetStatusAsync(string peerUrl, TimeSpan timeout, CancellationToken cancellationToken) =>
        inner.GetStatusAsync(peerUrl, timeout, cancellationToken);

    public Task<byte[]?> GetPiecesAsync(
        string peerUrl, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken) =>
        inner.GetPiecesAsync(peerUrl, request, timeout, cancellationToken);

    public Task<byte[]?> SendLeaseRequestAsync(
        string peerUrl, string path, ReadOnlyMemory<byte> request, TimeSpan timeout, CancellationToken cancellationToken) =>
        inner.SendLeaseRequestAsync(peerUrl, path, request, timeout, cancellationToken);

    public Task<bool?> RequestPromotionAsync(string peerUrl, MemberId learner, TimeSpan timeout, CancellationToken cancellationToken) =>
        inner.RequestPromotionAsync(peerUrl, learner, timeout, cancellationToken);

    public Task<IReadOnlyList<string>> ResolveAsync(string peerUrl, CancellationToken cancellationToken) =>
        inner.ResolveAsync(peerUrl, cancellationToken);
}
