using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Abstractions;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Netcd.Http.Accepting;
using Netcd.Http.Bridging;
using Netcd.Platform;

namespace Netcd.Http.Http2;

/// <summary>The state of a stream. Kestrel pools it with the stream, within one connection.</summary>
internal sealed record StreamState(DefaultHttpContext Http, PingPolicy? Pings, StreamLimit? Limit, IConnectionMemory? Memory);

/// <summary>Admits Kestrel's streams, and runs their handler. Thread-safe.</summary>
internal sealed class Http2Application(RequestDelegate handler, Action<IFeatureCollection> onNewStream) : IHttpApplication<StreamState>
{
    /// <summary>The usual memory of a stream with its call.</summary>
    private const long StreamBytes = 12 << 10;

    private const int RefusedStream = 7; // RFC 9113 §7.
    private const string ResourceExhausted = "8";

    public StreamState CreateContext(IFeatureCollection contextFeatures)
    {
        var container = (IHostContextContainer<StreamState>)contextFeatures;
        if (container.HostContext is not { } stream)
        {
            onNewStream(contextFeatures);
            stream = container.HostContext = new(
                new DefaultHttpContext(contextFeatures), contextFeatures.Get<PingPolicy>(), contextFeatures.Get<StreamLimit>(),
                contextFeatures.Get<IConnectionMemory>());
        }

        stream.Http.Initialize(contextFeatures);
        stream.Pings?.OnStreamOpened();
        return stream;
    }

    public async Task ProcessRequestAsync(StreamState context)
    {
        var (http, _, limit, memory) = context;
        await RunQueue.YieldAsync(); // Kestrel first parses the rest of its input, which has the request's body.
        if (limit?.IsAdmitted(http.Features.GetRequiredFeature<IHttp2StreamIdFeature>().StreamId) == false)
        {
            http.Features.GetRequiredFeature<IHttpResetFeature>().Reset(RefusedStream);
            return;
        }

        if (memory?.TryAdd(StreamBytes) == false)
        {
            Refuse(http);
            return;
        }

        try
        {
            await handler(http);
        }
        finally
        {
            memory?.Remove(StreamBytes);
        }
    }

    public void DisposeContext(StreamState context, Exception? exception)
    {
        context.Pings?.OnStreamClosed();
        context.Http.Uninitialize();
    }

    /// <summary>Sends no body, which would keep the stream for as long as the client does not read.</summary>
    private static void Refuse(HttpContext http)
    {
        var response = http.Response;
        if (Http1Bridge.IsGrpc(http.Request))
        {
            response.ContentType = "application/grpc";
            response.Headers.GrpcStatus = ResourceExhausted;
            response.Headers.GrpcMessage = IConnectionMemory.Refusal;
        }
        else
        {
            response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        }
    }
}
