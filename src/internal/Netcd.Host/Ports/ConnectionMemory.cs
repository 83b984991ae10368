using Microsoft.AspNetCore.Connections;
using Netcd.Http;
using Netcd.Http.Tls;
using Netcd.Server.Memory;

namespace Netcd.Host.Ports;

/// <summary>Keeps the connections of clients within their share of memory (decision 30). Thread-safe.</summary>
/// <remarks>
/// A connection that does not fit goes to the overflow, which is small and gives way to newer ones. The share shrinks as the stores grow.
/// If the heap then runs short, the newest connections are closed.
/// </remarks>
/// <param name="bytesMax">Returns the share; null in a process without stores.</param>
/// <param name="rejections">Is told of the connections that are closed.</param>
/// <param name="time">Times the check of the share.</param>
public sealed class ConnectionMemory(Func<long>? bytesMax, IRejectedConnectionListener rejections, TimeProvider time)
{
    public const string Reason = "too little memory for another connection";

    internal const int OverflowMax = 128;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly MemoryBudget _budget = MemoryBudget.OfThisProcess;
    private readonly Lock _lock = new();
    private readonly LinkedList<Reservation> _admitted = [];
    private readonly LinkedList<Reservation> _overflow = [];
    private long _bytes;
    private ITimer? _check; // Runs only while more than the least share is taken.

    /// <summary>The share never falls below this.</summary>
    internal long BytesMin { get; init; } = MemoryBudget.OfThisProcess.ConnectionBytesMin;

    /// <summary>Whether the last collection left less than a quarter of the heap free. Connections may take less than they count.</summary>
    internal Func<bool> IsHeapShort { get; init; } = static () =>
        GC.GetGCMemoryInfo() is var heap && heap.HeapSizeBytes - heap.FragmentedBytes > heap.TotalAvailableMemoryBytes / 4 * 3;

    /// <summary>A proxy or gateway has a second connection for each client, so it takes half.</summary>
    private long BytesMax => bytesMax?.Invoke() ?? (_budget.ConnectionBytesMax(storeBytes: 0, v2Bytes: 0) / 2);

    /// <summary>Returns a handler that admits the connections that fit.</summary>
    /// <param name="bytes">What a connection counts until its protocol is known.</param>
    /// <param name="inner">Serves those that fit.</param>
    /// <param name="overflow">Serves the others; null closes them.</param>
    /// <param name="spareBytes">What it may add then. That must fit now, or its handshake would be wasted.</param>
    public ConnectionHandler Admit(long bytes, ConnectionHandler inner, ConnectionHandler? overflow, long spareBytes = 0) =>
        new DelegateHandler(async connection =>
        {
            var reservation = Reserve(connection, bytes, spareBytes, out var fits);
            try
            {
                if ((fits ? inner : overflow) is { } handler)
                {
                    await handler.OnConnectedAsync(connection);
                }
                else
                {
                    rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, Reason));
                }
            }
            finally
            {
                Remove(reservation);
            }
        });

    /// <summary>Returns a handler that counts a connection by its protocol, and refuses one for HTTP/2 that no longer fits.</summary>
    internal ConnectionHandler Recount(bool isHttp2, ConnectionHandler inner) => new DelegateHandler(connection =>
    {
        if (TryResize(connection, ConnectionCost.Of(isTls: connection.Features.Get<TlsPeer>() is not null, isHttp2)) || !isHttp2)
        {
            return inner.OnConnectedAsync(connection);
        }

        rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, Reason));
        return OverflowHandler.SendGoAwayAsync(connection);
    });

    private bool TryResize(ConnectionContext connection, long bytes)
    {
        var max = BytesMax;
        lock (_lock)
        {
            if (connection.Features.Get<Reservation>() is not { } reservation || reservation.Node.List != _admitted
                || (bytes > reservation.Bytes && _bytes - reservation.Bytes + bytes > max))
            {
                return false;
            }

            Resize(reservation, bytes);
            return true;
        }
    }

    private void Resize(Reservation reservation, long bytes)
    {
        (_bytes, reservation.Bytes) = (_bytes - reservation.Bytes + bytes, bytes);
        if (_bytes > BytesMin)
        {
            _check ??= time.CreateTimer(_ => Shed(), state: null, CheckInterval, CheckInterval);
        }
        else
        {
            _check?.Dispose();
            _check = null;
        }
    }

    private Reservation Reserve(ConnectionContext connection, long bytes, long spareBytes, out bool fits)
    {
        var (reservation, max) = (new Reservation(connection), BytesMax);
        connection.Features.Set(reservation);
        Reservation? evicted = null;
        lock (_lock)
        {
            fits = _bytes + bytes + spareBytes <= max;
            (fits ? _admitted : _overflow).AddLast(reservation.Node);
            Resize(reservation, fits ? bytes : 0);
            if (_overflow.Count > OverflowMax)
            {
                Remove(evicted = _overflow.First!.Value);
            }
        }

        Close(evicted);
        return reservation;
    }

    private void Remove(Reservation reservation)
    {
        lock (_lock)
        {
            reservation.Node.List?.Remove(reservation.Node);
            Resize(reservation, bytes: 0);
        }
    }

    /// <summary>Tolerates an eighth more than the share, so that a store that grows and is compacted in turn closes nothing.</summary>
    private void Shed()
    {
        if (!IsHeapShort())
        {
            return;
        }

        var max = BytesMax;
        List<Reservation> shed = [];
        lock (_lock)
        {
            while (_bytes > max + (max / 8) && _admitted.Last?.Value is { } newest)
            {
                Remove(newest);
                shed.Add(newest);
            }
        }

        shed.ForEach(Close);
    }

    private void Close(Reservation? reservation)
    {
        if (reservation?.Connection is { } connection)
        {
            rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, Reason));
            connection.Abort();
        }
    }

    private sealed class Reservation
    {
        public Reservation(ConnectionContext connection) => (Connection, Node) = (connection, new(this));

        public ConnectionContext Connection { get; }

        public LinkedListNode<Reservation> Node { get; }

        public long Bytes { get; set; }
    }

    private sealed class DelegateHandler(ConnectionDelegate serve) : ConnectionHandler
    {
        public override Task OnConnectedAsync(ConnectionContext connection) => serve(connection);
    }
}
