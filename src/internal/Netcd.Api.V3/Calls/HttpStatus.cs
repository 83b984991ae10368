using Grpc.Core;

namespace Netcd.Api.V3.Calls;

/// <summary>Maps gRPC status codes to HTTP status codes, as etcd's gateway does.</summary>
internal static class HttpStatus
{
    /// <param name="code">The gRPC code.</param>
    /// <param name="isEtcd35">Whether the cluster version is 3.5 or later.</param>
    public static int Of(StatusCode code, bool isEtcd35 = false) => code switch
    {
        StatusCode.OK => 200,
        StatusCode.InvalidArgument or StatusCode.OutOfRange => 400,
        StatusCode.Unauthenticated => 401,
        StatusCode.PermissionDenied => 403,
        StatusCode.NotFound => 404,
        StatusCode.Cancelled => 408,
        StatusCode.FailedPrecondition => isEtcd35 ? 400 : 412,
        StatusCode.ResourceExhausted => 429,
        StatusCode.Unimplemented => 501,
        StatusCode.Unavailable => 503,
        StatusCode.DeadlineExceeded => 504,
        _ => 500,
    };
}
