using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;

namespace Netcd.Api.V3.Services;

/// <summary>Refuses calls that no service has, in the words of a gRPC server in Go.</summary>
internal static class UnknownMethod
{
    private static readonly string[] Services =
    [
        KV.Descriptor.FullName, Messages.Watch.Descriptor.FullName, Lease.Descriptor.FullName, Cluster.Descriptor.FullName,
        Maintenance.Descriptor.FullName, Health.Descriptor.FullName,
    ];

    /// <summary>The services that etcd has and netcd lacks, wholly or mostly.</summary>
    private static readonly string[] NotYet = ["etcdserverpb.Auth", "v3lockpb.Lock", "v3electionpb.Election"];

    public static Task AnswerAsync(HttpContext context)
    {
        var path = context.Request.Path.Value ?? "";
        var end = path.LastIndexOf('/');
        var service = end > 0 ? path[1..end] : "";
        var answer = NotYet.Contains(service) ? Refusals.NotYet(service).Status
            : new Status(
                StatusCode.Unimplemented,
                end <= 0 ? $"malformed method name: \"{path}\""
                : Services.Contains(service) ? $"unknown method {path[(end + 1)..]} for service {service}"
                : $"unknown service {service}");
        CallStatus.Refuse(context.Response, answer);
        return Task.CompletedTask;
    }
}
