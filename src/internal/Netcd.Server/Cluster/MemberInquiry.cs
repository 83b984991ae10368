using Netcd.Raft;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Cluster;

/// <summary>The queries of <see cref="IClusterInquiry"/> for a member. Each tries its URLs in turn, with the timeout for each.</summary>
internal static class MemberInquiry
{
    public static Task<RemoteCluster?> GetMembersAsync(
        this IClusterInquiry inquiry, MemberRecord member, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(member, url => inquiry.GetMembersAsync(url, timeout, cancellationToken));

    public static Task<RemoteVersion?> GetVersionAsync(
        this IClusterInquiry inquiry, MemberRecord member, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(member, url => inquiry.GetVersionAsync(url, timeout, cancellationToken));

    public static Task<RemoteHash?> GetHashAsync(
        this IClusterInquiry inquiry, MemberRecord member, ClusterId cluster, long revision, TimeSpan timeout,
        CancellationToken cancellationToken) =>
        AskAsync(member, url => inquiry.GetHashAsync(url, cluster, revision, timeout, cancellationToken));

    public static Task<byte[]?> GetStatusAsync(
        this IClusterInquiry inquiry, MemberRecord member, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(member, url => inquiry.GetStatusAsync(url, timeout, cancellationToken));

    public static Task<RemoteVersion?> ConnectForRenewalsAsync(
        this IClusterInquiry inquiry, MemberRecord member, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(member, url => inquiry.ConnectForRenewalsAsync(url, timeout, cancellationToken));

    public static Task<byte[]?> SendLeaseRequestAsync(
        this IClusterInquiry inquiry, MemberRecord member, string path, ReadOnlyMemory<byte> request, TimeSpan timeout,
        CancellationToken cancellationToken) =>
        AskAsync(member, url => inquiry.SendLeaseRequestAsync(url, path, request, timeout, cancellationToken));

    public static Task<bool?> RequestPromotionAsync(
        this IClusterInquiry inquiry, MemberRecord member, MemberId learner, TimeSpan timeout, CancellationToken cancellationToken) =>
        AskAsync(member, url => inquiry.RequestPromotionAsync(url, learner, timeout, cancellationToken));

    /// <summary>Returns the first response that is not null.</summary>
    private static async Task<T?> AskAsync<T>(MemberRecord member, Func<string, Task<T?>> ask)
    {
        foreach (var url in member.PeerUrls)
        {
            if (await ask(url) is { } response)
            {
                return response;
            }
        }

        return default;
    }
}
