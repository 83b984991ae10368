using Grpc.Core;
using Netcd.Raft;

namespace Netcd.Api.V3.Calls;

/// <summary>Maps gRPC status codes to HTTP status codes, as etcd's gateway does.</summary>
internal static class HttpStatus
{
    /// <param name="code">The gRPC code.</param>
    /// <param name="features">Those of the version that the member reports.</param>
    public static int Of(StatusCode code, EtcdFeatures features = default) => code switch
    {
        StatusCode.OK => 200,
        StatusCode.InvalidArgument or StatusCode.OutOfRange => 400,
        StatusCode.Unauthenticated => 401,
        StatusCode.PermissionDenied => 403,
        StatusCode.NotFound => 404,
        StatusCode.Cancelled => features.HasProtoJsonGateway ? 499 : 408,
        StatusCode.FailedPrecondition => features.HasNewGatewayErrors ? 400 : 412,
        StatusCode.ResourceExhausted => 429,
        StatusCode.Unimplemented => 501,
        StatusCode.Unavailable => 503,
        StatusCode.DeadlineExceeded => 504,
        _ => 500,
    };
}
