using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Http.Connections;
using Netcd.Http.Requests;
using Netcd.Http.Responses;

namespace Netcd.Http.Bridging;

/// <summary>
/// Serves HTTP/2 requests with the HTTP/1.1 handler, each over its own in-memory connection. Both protocols thus share their handlers,
/// responses and limits. Attached to a connection as a feature.
/// </summary>
internal sealed class Http1Bridge
{
    /// <summary>The maximum size of a request head. The HTTP/2 server must allow the same.</summary>
    public const int HeadBytesMax = RequestHead.BytesMax;

    /// <summary>A slice is passed on within its flush, so that it does not wait in this pipe.</summary>
    private static readonly PipeOptions ResponseOptions =
        new(readerScheduler: PipeScheduler.Inline, pauseWriterThreshold: Slices.BytesMin, resumeWriterThreshold: Slices.BytesMin / 2);

    private readonly ConnectionHandler _http1;
    private readonly ConnectionContext _client;
    private readonly TimeProvider _time;

    public Http1Bridge(ConnectionHandler http1, ConnectionContext client, TimeProvider time) =>
        (_http1, _client, _time) = (http1, client, time);

    /// <summary>Middleware that runs before the gRPC handler.</summary>
    public static RequestDelegate Middleware(RequestDelegate grpc) => context =>
        !IsGrpc(context.Request) && context.Features.Get<Http1Bridge>() is { } bridge ? bridge.ServeAsync(context) : grpc(context);

    /// <summary>Detects gRPC by the same content type as etcd.</summary>
    public static bool IsGrpc(HttpRequest request) => request.ContentType?.Contains("application/grpc", StringComparison.Ordinal) == true;

    private async Task ServeAsync(HttpContext context)
    {
        var upgrade = context.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true } connect ? connect : null;
        var (request, response) = (new Pipe(), new Pipe(ResponseOptions));
        var bridged = new BridgedResponse(response.Reader, context.Response, _time);
        var problem = BridgedRequest.TryWriteHead(context.Request, upgrade?.Protocol, request.Writer);
        if (problem != HeadError.None)
        {
            response.Writer.Write(HeadErrorPage.For(problem));
            await response.Writer.CompleteAsync();
            await bridged.TryForwardAsync();
            return;
        }

        using var responseDone = new CancellationTokenSource();
        Task sending = upgrade is null
            ? BridgedRequest.SendAsync(
                context.Request.BodyReader, BridgedRequest.IsChunked(context.Request), request.Writer, responseDone.Token)
            : request.Writer.FlushAsync(CancellationToken.None).AsTask();
        var serving = _http1.OnConnectedAsync(
            new BridgedConnection(context, _client, new Duplex(request.Reader, response.Writer)));
        try
        {
            if (!await bridged.TryForwardAsync() && upgrade is not null)
            {
                await sending;
                var stream = await upgrade.AcceptAsync();
                sending = BridgedRequest.SendAsync(PipeReader.Create(stream), isChunked: false, request.Writer, responseDone.Token);
                await bridged.ForwardUpgradedAsync(stream);
            }
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException or TimeoutException)
        {
            context.Abort(); // Lets the client see that the response is incomplete.
        }
        finally
        {
            await responseDone.CancelAsync();
            await response.Reader.CompleteAsync();
            await sending;
            await request.Writer.CompleteAsync();
            await serving; // A write runs to completion even if its client is gone.
        }
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
