using System.Net;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;

namespace Netcd.Ctl.Connections;

/// <summary>A client port as gRPC sees it. With <c>--listen-client-http-urls</c>, the port that a member advertises has no HTTP.</summary>
/// <param name="Status">The member's status; null if that requires a login.</param>
/// <param name="IsHealthy">Whether it serves a linearizable read.</param>
internal sealed record GrpcPort(StatusResponse? Status, bool IsHealthy)
{
    public bool IsHealthyAndAlarmFree => IsHealthy && Status is not { Errors.Count: > 0 };

    /// <summary>Returns whether a port is open but lacks the HTTP route. netcd responds with 404, etcd with an HTTP/2 frame.</summary>
    public static bool IsHttpMissing(Exception problem) => problem switch
    {
        ClusterUnavailableException unavailable => unavailable.Failures.Any(failure => failure.Exception is HttpRequestException
        {
            HttpRequestError: HttpRequestError.InvalidResponse or HttpRequestError.ResponseEnded,
        } or HttpRequestException { HttpRequestError: HttpRequestError.Unknown, InnerException: IOException }),
        _ => problem is NetcdException { StatusCode: HttpStatusCode.NotFound, ErrorCode: NetcdErrorCode.None },
    };

    /// <summary>Asks over gRPC after an HTTP request has failed.</summary>
    /// <returns>Null if the failure has another cause, or gRPC is not served either.</returns>
    public static async Task<GrpcPort?> ProbeAsync(NetcdClientOptions options, Exception httpFailure)
    {
        if (!IsHttpMissing(httpFailure))
        {
            return null;
        }

        var (responds, status) = await SendAsync(options, (client, stop) => client.Maintenance.StatusAsync(cancellationToken: stop));
        var read = new RangeRequest { Key = ByteString.CopyFromUtf8("health"), CountOnly = true };
        return !responds ? null : new GrpcPort(
            status,
            status is not { Leader: 0 } && (await SendAsync(options with { UserName = null }, (client, stop) =>
                client.Keys.RangeAsync(read, stop))).Responds);
    }

    /// <summary>A refusal counts as a response, as in <c>etcdctl endpoint health</c>.</summary>
    private static async Task<(bool Responds, T? Response)> SendAsync<T>(
        NetcdClientOptions options, Func<NetcdV3Client, CancellationToken, Task<T>> send)
        where T : class
    {
        try
        {
            var response = await V3Probe.SendAsync(options, send);
            return (response is not null, response);
        }
        catch (NetcdV3Exception failure)
        {
            return (!failure.IsTransient && failure.Message.StartsWith("etcdserver:", StringComparison.Ordinal), null);
        }
    }
}
