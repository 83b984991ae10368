using Grpc.Core;
using Netcd.Client.V3;

namespace Netcd.Ctl.Tools.Batches;

/// <summary>Recognizes the refusals by <c>--max-txn-ops</c> and <c>--max-request-bytes</c>. Such a request has changed nothing.</summary>
internal static class RequestLimits
{
    public static bool AreExceeded(NetcdV3Exception error) => HasTooManyOperations(error)
        || error.Message == "etcdserver: request is too large"
        || (error.Status == StatusCode.ResourceExhausted && error.Message.Contains("message larger than max", StringComparison.Ordinal));

    public static bool HasTooManyOperations(NetcdV3Exception error) =>
        error.Status == StatusCode.InvalidArgument && error.Message.Contains("too many operations", StringComparison.Ordinal);
}
