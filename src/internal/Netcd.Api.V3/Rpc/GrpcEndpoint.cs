using System.Net;
using System.Text;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Methods;
using Netcd.Http.Accepting;
using Netcd.Http.Http2;
using Netcd.Http.Requests;
using Netcd.Http.Tls;
using Netcd.Platform;
using Netcd.Server.Memory;

namespace Netcd.Api.V3.Rpc;

/// <summary>Serves gRPC on Kestrel's HTTP/2: maps a request to a call, and its outcome to a status. Thread-safe.</summary>
internal sealed class GrpcEndpoint(V3Handlers calls, V3Options options)
{
    private const string ContentType = "application/grpc";

    private readonly LargeSlices _largeSlices = new(Math.Min(MemoryBudget.OfThisProcess.LimitBytes / 32, 16 * MemoryBudget.MiB));

    public Task HandleAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        if (request.ContentType?.StartsWith(ContentType, StringComparison.Ordinal) != true)
        {
            return RejectAsync(response, StatusCodes.Status415UnsupportedMediaType, "without TLS, HTTP/2 is for gRPC only; use HTTP/1.1");
        }

        if (!HttpMethods.IsPost(request.Method))
        {
            return RejectAsync(response, StatusCodes.Status405MethodNotAllowed, "a gRPC call must be a POST");
        }

        response.ContentType = ContentType;
        var (path, timeout) = (request.Path.Value ?? "", request.Headers.GrpcTimeout.ToString());
        if (calls.Methods.Find(path) is not { } method)
        {
            SetStatus(response, UnknownMethod(path));
        }
        else if (!CallDeadline.TryParse(timeout, out var deadline))
        {
            SetStatus(response, new Status(StatusCode.Internal, $"malformed grpc-timeout: {timeout}"));
        }
        else
        {
            return RunAsync(context, method, OriginOf(context, method, deadline));
        }

        return Task.CompletedTask;
    }

    private async Task RunAsync(HttpContext context, V3Method method, CallMetadata origin)
    {
        await RunQueue.LeaveAsync(when: !method.BeginsInline);

        // A short call needs no timer: the client resets the stream at its deadline, and every wait has a timeout.
        var aborted = context.RequestAborted;
        using var timer = method.IsLongLived ? CallDeadline.StartTimer(origin, aborted) : null;
        var status = Status.DefaultSuccess;
        try
        {
            var transport = new GrpcTransport(context, method, options.MessageBytesMax, calls.Dispatcher.Memory, _largeSlices);
            await calls.Dispatcher.RunAsync(new V3Call(method, origin, transport, timer?.Token ?? aborted));
        }
        catch (RpcException failure)
        {
            status = failure.Status;
            if (RefusalReason.Of(failure) is { } reason && !context.Response.HasStarted)
            {
                context.Response.Headers[RefusalReason.Trailer] = Escape(reason);
            }
        }
        catch (OperationCanceledException)
        {
            var isLate = !aborted.IsCancellationRequested && (origin.IsPastDeadline || timer is { IsCancellationRequested: true });
            status = isLate ? CallDeadline.Exceeded : new Status(StatusCode.Cancelled, "context canceled");
        }
        catch (IOException broken)
        {
            status = new Status(StatusCode.Unavailable, broken.Message);
        }

        SetStatus(context.Response, status);
    }

    private static CallMetadata OriginOf(HttpContext context, V3Method method, TimeSpan deadline)
    {
        var (headers, connection) = (context.Request.Headers, context.Connection);
        var commonNames = (context.Features[typeof(TlsPeer)] as TlsPeer)?.CommonNames ?? [];
        return new CallMetadata
        {
            RequiresLeader = headers[CallMetadata.LeaderHeader] is [.., "true"],
            Deadline = deadline,
            Remote = connection.RemoteIpAddress is { } address ? new IPEndPoint(address, connection.RemotePort) : null,
            ConnectionMemory = context.Features[typeof(IConnectionMemory)] as IConnectionMemory,
            CommonNames = commonNames,
            IsRelayed = !commonNames.IsEmpty && ProxyHeaders.Names.Any(headers.ContainsKey),
            TraceParent = CallSpan.IsEnabled ? Last(headers.TraceParent) : null,
            TraceState = CallSpan.IsEnabled ? Last(headers.TraceState) : null,
            ReadCredentials = () => Encoding.UTF8.GetBytes(Last(headers["token"]) ?? Last(headers.Authorization) ?? ""),
        };

        static string? Last(StringValues values) => values is [.., var last] ? last : null;
    }

    /// <summary>Returns the status for an unknown method, with the messages of Go's gRPC server.</summary>
    private Status UnknownMethod(string path)
    {
        var end = path.LastIndexOf('/');
        var service = end > 0 ? path[1..end] : "";
        var isKnown = calls.Methods.All.Any(method => method.Descriptor.Service.FullName == service);
        return new Status(
            StatusCode.Unimplemented,
            end <= 0 ? $"malformed method name: \"{path}\""
            : isKnown ? $"unknown method {path[(end + 1)..]} for service {service}"
            : $"unknown service {service}");
    }

    private static Task RejectAsync(HttpResponse response, int statusCode, string reason)
    {
        (response.StatusCode, response.ContentType) = (statusCode, "text/plain; charset=utf-8");
        return response.WriteAsync($"{reason}\n");
    }

    /// <summary>Sets the status as trailers, or as headers if no message was sent (a trailers-only response).</summary>
    private static void SetStatus(HttpResponse response, Status status)
    {
        var fields = response.HasStarted
            // HTTP/2 always provides this feature.
            ? ((IHttpResponseTrailersFeature)response.HttpContext.Features[typeof(IHttpResponseTrailersFeature)]!).Trailers
            : response.Headers;
        fields.GrpcStatus = status.StatusCode == StatusCode.OK ? "0" : $"{(int)status.StatusCode}";
        if (status.Detail.Length > 0)
        {
            fields.GrpcMessage = Escape(status.Detail);
        }
    }

    /// <summary>Percent-encodes only the bytes that a header cannot contain, because some clients decode nothing else.</summary>
    private static string Escape(string text) => string.Concat(Encoding.UTF8.GetBytes(text).Select(
        static code => code is >= (byte)' ' and <= (byte)'~' and not (byte)'%' ? $"{(char)code}" : $"%{code:X2}"));
}
