using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using static Netcd.Api.V3.Messages.HealthCheckResponse.Types;

namespace Netcd.Api.V3.Calls;

/// <summary><c>grpc.health.v1.Health</c>. As in etcd, it knows only the empty service name, which is always serving.</summary>
internal static class HealthCalls
{
    public static ValueTask<IMessage> CheckAsync(HealthCheckRequest request, V3Call call) => request.Service.Length == 0
        ? new(new HealthCheckResponse { Status = ServingStatus.Serving })
        : throw new RpcException(new Status(StatusCode.NotFound, "unknown service"));

    public static async Task WatchAsync(V3Call call)
    {
        var status = call.Request is HealthCheckRequest { Service: "" } ? ServingStatus.Serving : ServingStatus.ServiceUnknown;
        await call.SendAndFlushAsync(new HealthCheckResponse { Status = status });
        await Task.Delay(Timeout.Infinite, call.CancellationToken); // The status never changes.
    }
}
