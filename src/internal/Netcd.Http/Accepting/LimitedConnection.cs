using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace Netcd.Http.Accepting;

/// <summary>A connection wrapper that releases its slot when disposed.</summary>
internal sealed class LimitedConnection : ConnectionContext
{
    private readonly ConnectionContext _inner;
    private readonly ConnectionSlots _slots;

    public LimitedConnection(ConnectionContext inner, ConnectionSlots slots)
    {
        _inner = inner;
        _slots = slots;
        Idle = new IdleTracker(inner.Abort);
        inner.Features.Set(Idle);
    }

    /// <summary>Tracks whether the connection is waiting for a request.</summary>
    public IdleTracker Idle { get; }

    public override string ConnectionId
    {
        get => _inner.ConnectionId;
        set => _inner.ConnectionId = value;
    }

    public override IFeatureCollection Features => _inner.Features;

    public override IDictionary<object, object?> Items
    {
        get => _inner.Items;
        set => _inner.Items = value;
    }

    public override IDuplexPipe Transport
    {
        get => _inner.Transport;
        set => _inner.Transport = value;
    }

    public override CancellationToken ConnectionClosed
    {
        get => _inner.ConnectionClosed;
        set => _inner.ConnectionClosed = value;
    }

    public override EndPoint? LocalEndPoint
    {
        get => _inner.LocalEndPoint;
        set => _inner.LocalEndPoint = value;
    }

    public override EndPoint? RemoteEndPoint
    {
        get => _inner.RemoteEndPoint;
        set => _inner.RemoteEndPoint = value;
    }

    public override void Abort() => _inner.Abort();

    public override void Abort(ConnectionAbortedException abortReason) => _inner.Abort(abortReason);

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        try
        {
            await _inner.DisposeAsync();
        }
        finally
        {
            _slots.Release(this);
        }
    }
}
