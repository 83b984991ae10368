using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Http.Routing;
using Netcd.Transport.Duplicates;

namespace Netcd.Transport.Inbound;

/// <summary>The endpoints under <c>/raft</c> that a member serves to its peers. Thread-safe.</summary>
public sealed class PeerEndpoints
{
    private readonly PeerSet _peers;
    private readonly MessageEndpoint _messages;
    private readonly StreamEndpoint _streams;
    private readonly SnapshotEndpoint _snapshots;
    private readonly ProbingEndpoint _probing;

    internal PeerEndpoints(LocalMember local, PeerSet peers, MessageIntake intake)
    {
        var admission = new PeerAdmission(local.Options, new LogThrottle(local.Time), local.Logger);
        _peers = peers;
        _messages = new MessageEndpoint(local, admission, intake, peers);
        _streams = new StreamEndpoint(local, admission, peers);
        _snapshots = new SnapshotEndpoint(local, admission, peers);
        _probing = new ProbingEndpoint(local.Time, local.Identity);
    }

    /// <summary>Handles a request for one of these endpoints. A stream request completes only when the stream closes.</summary>
    /// <returns>False if the path matches no endpoint. Nothing was written in that case.</returns>
    public ValueTask<bool> TryHandleAsync(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        var path = exchange.Path;
        if (path.SequenceEqual("/raft"u8))
        {
            return HandleUnlessDuplicateAsync(exchange, _messages.HandleAsync);
        }

        if (path.StartsWith("/raft/stream/"u8))
        {
            return HandleUnlessDuplicateAsync(exchange, _streams.HandleAsync);
        }

        if (path.SequenceEqual("/raft/snapshot"u8))
        {
            return HandleUnlessDuplicateAsync(exchange, _snapshots.HandleAsync);
        }

        if (path.SequenceEqual("/raft/probing"u8))
        {
            _probing.Handle(exchange);
            return ValueTask.FromResult(true);
        }

        if (path.SequenceEqual("/raft/stream"u8))
        {
            GoMux.Redirect(exchange, "/raft/stream/"u8);
            return ValueTask.FromResult(true);
        }

        return ValueTask.FromResult(false);
    }

    private async ValueTask<bool> HandleUnlessDuplicateAsync(HttpExchange exchange, Func<HttpExchange, ValueTask> handle)
    {
        if (HexId.TryParse(exchange.Header("X-Server-From"u8), out var from) && _peers.Find(from) is { } peer
            && !await peer.Duplicates.AdmitsAsync(exchange))
        {
            TextPage.Write(exchange, statusCode: 412, Encoding.ASCII.GetBytes(DuplicateGuard.Refusal));
        }
        else
        {
            await handle(exchange);
        }

        return true;
    }
}
