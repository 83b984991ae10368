using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Http.Accepting;
using Netcd.Http.Http2;
using Netcd.Http.Tls;

namespace Netcd.Http.Bridging;

/// <summary>
/// An in-memory connection that carries one HTTP/2 request and closes with it. It has the client's address and certificate.
/// </summary>
internal sealed class BridgedConnection : ConnectionContext
{
    private readonly HttpContext _request;

    public BridgedConnection(HttpContext request, ConnectionContext client, IDuplexPipe transport)
    {
        _request = request;
        (ConnectionId, Transport, RemoteEndPoint, ConnectionClosed) =
            (client.ConnectionId, transport, client.RemoteEndPoint, request.RequestAborted);
        Features.Set(client.Features.Get<TlsPeer>());
        Features.Set(client.Features.Get<IConnectionMemory>());
        Features.Set(client.Features.Get<IConnectionLifetimeNotificationFeature>());
    }

    public override string ConnectionId { get; set; }

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    public override IDuplexPipe Transport { get; set; }

    public override CancellationToken ConnectionClosed { get; set; }

    public override EndPoint? RemoteEndPoint { get; set; }

    public int MeasureSlice() => Http2Slices.Measure(_request);

    public override void Abort(ConnectionAbortedException abortReason) => _request.Abort();
}
