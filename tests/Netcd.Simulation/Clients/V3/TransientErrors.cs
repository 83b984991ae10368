using Grpc.Core;

namespace Netcd.Simulation.Clients.V3;

/// <summary>The errors that any call may get during a fault or an overload.</summary>
internal static class TransientErrors
{
    /// <remarks>As in etcd, backpressure has no status code of its own. From 3.6 on, a learner's refusal is not Unavailable.</remarks>
    public static bool Contain(RpcException error) => error.Status is { StatusCode: StatusCode.Unavailable or StatusCode.ResourceExhausted }
        or { StatusCode: StatusCode.Unknown, Detail: "etcdserver: too many requests" }
        or { StatusCode: StatusCode.FailedPrecondition, Detail: "etcdserver: rpc not supported for learner" };
}
