using Microsoft.AspNetCore.Connections;
using Netcd.Http.Accepting;
using Netcd.Http.Tls;
using Netcd.Server.Lifecycle;

namespace Netcd.Host.Ports;

/// <summary>Serves the connections of one port. Its steps are in the order of the bytes: memory, TLS, then HTTP/2 or HTTP/1.1.</summary>
/// <param name="http">Serves HTTP/1.1.</param>
/// <param name="time">Times out silent connections.</param>
internal sealed class PortPipeline(ConnectionHandler http, TimeProvider time) : ConnectionHandler
{
    /// <summary>The same as the timeout of a first request.</summary>
    private static readonly TimeSpan FirstBytesTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Resets all connections when it is canceled.</summary>
    public CancellationToken Abort { get; init; }

    /// <summary>Resets all connections when it becomes active, and then admits no gRPC. Null on a port that is not for clients.</summary>
    public ClientLockout? Lockout { get; init; }

    /// <summary>Null on a port that has a small limit of its own.</summary>
    public ConnectionMemory? Memory { get; init; }

    /// <summary>Null without an https URL.</summary>
    public TlsTermination? Tls { get; init; }

    /// <summary>Beside <see cref="Tls"/>, plain connections are served until this is canceled, and reset then.</summary>
    public CancellationToken PlainUntil { get; init; }

    /// <summary>Null if the port has no HTTP/2.</summary>
    public ConnectionHandler? Http2 { get; init; }

    /// <summary>Serves HTTP/1.1 on reserved connections. Without it, as in the gateway, each of them counts as a gRPC client.</summary>
    public ConnectionHandler? ReservedHttp { get; init; }

    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        await using var aborting = Abort.Register(connection.Abort);
        await using var leaving = (Lockout?.NextStart ?? CancellationToken.None)
            .UnsafeRegister(static state => (state as ConnectionContext)?.Abort(), connection);
        using var ticket = Memory?.Enter(connection);
        connection.Features.Set<IConnectionMemory>(ticket);
        var preface = Tls is null && Http2 is null ? Preface.Http1
            : await PeekAsync(connection, PlainUntil.IsCancellationRequested ? TlsTermination.HelloTimeout : FirstBytesTimeout);

        if (Tls is null || (preface is not (Preface.Tls or Preface.TlsOfGrpc) && !PlainUntil.IsCancellationRequested))
        {
            await using var expiring = PlainUntil.Register(connection.Abort);
            await ServeHttpAsync(connection, preface, ticket);
        }
        else if (preface != Preface.None && !RefusesGrpc(preface) && (ticket is null || await ticket.AdmitAsync(preface)))
        {
            // A client that offers both may get HTTP/1.1, which is smaller and always gets in.
            var prefersHttp1 = ticket is { IsReserved: true } || Lockout is { IsActive: true };
            var offersHttp2 = Http2 is not null && (preface == Preface.TlsOfGrpc || !prefersHttp1);
            await Tls.ServeAsync(connection, preface, offersHttp2, async decrypted =>
                await ServeHttpAsync(decrypted, Http2 is null ? Preface.Http1 : await PeekAsync(decrypted, FirstBytesTimeout), ticket));
        }
    }

    private async Task ServeHttpAsync(ConnectionContext connection, Preface preface, ConnectionMemory.Ticket? ticket)
    {
        if (preface is Preface.None or Preface.TimedOut || RefusesGrpc(preface))
        {
            return;
        }

        var http2 = preface == Preface.Http2 ? Http2 : null;
        var leavesByItself = http2 is null && ReservedHttp is not null; // A reserved HTTP/1.1 connection ends after one request.
        if (ticket is null || await ticket.AdmitAsync(leavesByItself ? Preface.Http1 : Preface.Http2))
        {
            var http1 = ticket is { IsReserved: true } && ReservedHttp is { } oneRequest ? oneRequest : http;
            await (http2 ?? http1).OnConnectedAsync(connection);
        }
        else if (http2 is not null)
        {
            await connection.Transport.Output.WriteAsync(ReservedConnectionHandler.GoAway);
        }
    }

    /// <summary>Before the first frame, so that the client backs off and knows that it has sent no request.</summary>
    private bool RefusesGrpc(Preface preface) => preface is Preface.Http2 or Preface.TlsOfGrpc && Lockout is { IsActive: true };

    private async Task<Preface> PeekAsync(ConnectionContext connection, TimeSpan timeout)
    {
        var preface = await FirstBytes.PeekAsync(connection, timeout, time);
        if (preface == Preface.TimedOut)
        {
            connection.Features.Get<IConnectionGuards>()?.OnActed(ConnectionGuard.StalledClient);
        }

        return preface;
    }
}
