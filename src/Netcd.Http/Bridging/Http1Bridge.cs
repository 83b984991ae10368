using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Http.Requests;
using Netcd.Http.Responses;

namespace Netcd.Http.Bridging;

/// <summary>
/// Has requests that come over HTTP/2 answered by what speaks HTTP/1.1, each over a connection of its own in memory. So there is one
/// set of handlers, with the same answers and limits. A feature of each connection that has it.
/// </summary>
internal sealed class Http1Bridge
{
    /// <summary>How long the head of a request may be; to be allowed by what speaks HTTP/2, too.</summary>
    public const int HeadBytesMax = RequestHead.BytesMax;

    private readonly ConnectionHandler _http1;
    private readonly ConnectionContext _client;
    private readonly TimeProvider _time;

    public Http1Bridge(ConnectionHandler http1, ConnectionContext client, TimeProvider time) =>
        (_http1, _client, _time) = (http1, client, time);

    /// <summary>Puts this before what answers gRPC, which etcd knows by the same word.</summary>
    public static RequestDelegate Before(RequestDelegate grpc) => context =>
        context.Request.ContentType?.Contains("application/grpc", StringComparison.Ordinal) != true
        && context.Features.Get<Http1Bridge>() is { } bridge
            ? bridge.ServeAsync(context)
            : grpc(context);

    private async Task ServeAsync(HttpContext context)
    {
        var socket = context.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true } asked ? asked : null;
        var (request, answer) = (new Pipe(), new Pipe());
        var passing = new BridgedAnswer(answer.Reader, context.Response, _time);
        var problem = BridgedRequest.TryWriteHead(context.Request, socket?.Protocol, request.Writer);
        if (problem != HeadProblem.None)
        {
            answer.Writer.Write(RefusalPage.Of(problem));
            await answer.Writer.CompleteAsync();
            await passing.TryPassOnAsync();
            return;
        }

        using var answered = new CancellationTokenSource();
        Task sending = socket is null
            ? BridgedRequest.SendAsync(context.Request.BodyReader, BridgedRequest.IsChunked(context.Request), request.Writer, answered.Token)
            : request.Writer.FlushAsync(CancellationToken.None).AsTask();
        var serving = _http1.OnConnectedAsync(
            new BridgedConnection(context, _client, new Duplex(request.Reader, answer.Writer)));
        try
        {
            if (!await passing.TryPassOnAsync() && socket is not null)
            {
                await sending;
                var stream = await socket.AcceptAsync();
                sending = BridgedRequest.SendAsync(PipeReader.Create(stream), isChunked: false, request.Writer, answered.Token);
                await passing.PassSocketAsync(stream);
            }
        }
        catch (Exception broken) when (broken is IOException or OperationCanceledException or TimeoutException)
        {
            context.Abort(); // Tells the client that the end is missing.
        }
        finally
        {
            await answered.CancelAsync();
            await answer.Reader.CompleteAsync();
            await sending;
            await request.Writer.CompleteAsync();
            await serving; // A write goes on without its client.
        }
    }

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
