using Grpc.Core;
using Netcd.Server.Cluster;

namespace Netcd.Api.V3.Calls;

/// <summary>Tells a client why a membership change was refused, and what to do.</summary>
/// <remarks>
/// etcd's clients recognize an error by its whole message. So where etcd refuses too, the reason travels beside the message: in a
/// trailer of gRPC, or a field of JSON.
/// </remarks>
internal static class RefusalReason
{
    public const string Trailer = "netcd-reason";

    public static RpcException ErrorOf(MembershipResult.Failed failed)
    {
        var error = RpcErrors.Of(failed);
        return failed switch
        {
            { Explanation: null } => error,
            { IsStricterThanEtcd: true } or { Failure: MembershipFailure.BadPeerUrl or MembershipFailure.UnsafeMove } =>
                new RpcException(new Status(error.StatusCode, $"{error.Status.Detail}: {failed.Explanation}")),
            _ => new RpcException(error.Status, new Metadata { { Trailer, failed.Explanation } }),
        };
    }

    /// <summary>Returns the reason that an error has beside its message, or null.</summary>
    public static string? Of(RpcException failure) => failure.Trailers.GetValue(Trailer);
}
