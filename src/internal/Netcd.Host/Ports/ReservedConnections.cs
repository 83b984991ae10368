using System.Net;
using Netcd.Http.Accepting;
using Ticket = Netcd.Host.Ports.ConnectionMemory.Ticket;

namespace Netcd.Host.Ports;

/// <summary>
/// The few connections that are still accepted while memory is short, so that operators and probes get in. Each is served until a newer one
/// needs its place. Not thread-safe.
/// </summary>
/// <remarks>
/// A command or a probe leaves by itself. A gRPC client that stays is evicted, and would come back at once and evict the next. So its
/// address may then only replace its like, after a second. Otherwise it is refused, which makes it back off.
/// </remarks>
internal sealed class ReservedConnections(TimeProvider time)
{
    /// <summary>As many again may not have sent anything yet.</summary>
    public const int HttpMax = 128;
    public const int GrpcMax = 32;

    private const int AddressesMax = 8192;

    private static readonly TimeSpan StayMin = TimeSpan.FromSeconds(1);

    private readonly LinkedList<Ticket> _silent = [];
    private readonly LinkedList<Ticket> _http = [];
    private readonly LinkedList<Ticket> _grpc = [];
    private readonly HashSet<IPAddress?> _evictedAddresses = [];

    /// <summary>Moves a connection here. Returns the one that must go, which may be the same; or null.</summary>
    public Ticket? Add(Ticket ticket, Preface preface)
    {
        var isGrpc = preface is Preface.Http2 or Preface.TlsOfGrpc;
        var list = isGrpc ? _grpc : preface == Preface.None ? _silent : _http;
        if (ticket.Node.List == list)
        {
            return null;
        }

        var evicted = list.Count < (isGrpc ? GrpcMax : HttpMax) ? null
            : isGrpc ? ChooseAmongGrpc(ticket)
            : list.GroupBy(AddressOf).MaxBy(static ofOneAddress => ofOneAddress.Count())?.First();
        ticket.MoveTo(list);
        ticket.ReservedAt = time.GetTimestamp();
        evicted?.MoveTo(list: null);
        return evicted;
    }

    /// <summary>Ends the shortage.</summary>
    public void MoveAllTo(LinkedList<Ticket> admitted)
    {
        while ((_grpc.First ?? _http.First ?? _silent.First) is { } oldest)
        {
            oldest.Value.MoveTo(admitted);
        }

        _evictedAddresses.Clear();
    }

    private static IPAddress? AddressOf(Ticket ticket) => (ticket.Connection.RemoteEndPoint as IPEndPoint)?.Address;

    private Ticket ChooseAmongGrpc(Ticket newcomer)
    {
        var staying = _grpc.FirstOrDefault(one => _evictedAddresses.Contains(AddressOf(one)));
        if (_evictedAddresses.Contains(AddressOf(newcomer)))
        {
            return staying is not null && time.GetElapsedTime(staying.ReservedAt) >= StayMin ? staying : newcomer;
        }

        if (_evictedAddresses.Count == AddressesMax)
        {
            _evictedAddresses.Clear();
        }

        var evicted = staying ?? _grpc.First();
        _evictedAddresses.Add(AddressOf(evicted));
        return evicted;
    }
}
