using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Netcd.Http.Http2;

/// <summary>An accepted connection as the HTTP/2 server sees it. Its features do not leak into the accepting server's view.</summary>
internal sealed class HandoffConnection(ConnectionContext inner, IDuplexPipe transport) : ConnectionContext
{
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the HTTP/2 server disposes the connection.</summary>
    public Task Completion => _completion.Task;

    public override string ConnectionId { get; set; } = inner.ConnectionId;

    public override IFeatureCollection Features { get; } = new FeatureCollection(inner.Features);

    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    public override IDuplexPipe Transport { get; set; } = transport;

    public override CancellationToken ConnectionClosed { get; set; } = inner.ConnectionClosed;

    public override EndPoint? LocalEndPoint { get; set; } = inner.LocalEndPoint;

    public override EndPoint? RemoteEndPoint { get; set; } = inner.RemoteEndPoint;

    /// <summary>Closes the connection gracefully when the accepting server stops.</summary>
    public CancellationTokenRegistration CloseOnShutdown()
    {
        var stopping = inner.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        return stopping.Register(() => Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose());
    }

    public override void Abort() => inner.Abort();

    public override void Abort(ConnectionAbortedException abortReason) => inner.Abort(abortReason);

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _completion.TrySetResult();
    }
}
