using Microsoft.AspNetCore.Connections;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Server.Logging;
using Netcd.Server.Memory;

namespace Netcd.Host.Ports;

/// <summary>Admits the connections of clients while memory is really free (decision 30). Thread-safe.</summary>
/// <remarks>When it is short, new ones go to the overflow. When it is about to run out, the newest are closed.</remarks>
internal sealed class ConnectionMemory(MemoryGauge gauge, IRejectedConnectionListener rejections, GuardCounters guards, TimeProvider time)
{
    public const string Reason = "too little memory for another connection";

    /// <summary>The usual size of a connection with HTTP/1.1 alone. Sizes set the steps between measurements, and refuse nobody.</summary>
    internal const long SmallBytes = 12 << 10;

    /// <summary>The same with HTTP/2 or TLS.</summary>
    internal const long LargeBytes = 60 << 10;

    internal static readonly TimeSpan MeasureInterval = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly LinkedList<Ticket> _admitted = [];
    private readonly ConnectionOverflow _overflow = new(time);
    private MemoryRoom _room;
    private long _unmeasuredBytes; // What the connections that were just admitted may still allocate.
    private long _admittedBytes;
    private bool _wantsRoom;
    private TaskCompletionSource? _measured;
    private ITimer? _timer;

    /// <summary>Connections may always take about this much of the heap, whatever else fills it. Below it nothing is measured.</summary>
    public long BytesMin { get; init; } = MemoryBudget.OfThisProcess.LimitBytes / 8;

    /// <summary>Registers a connection before its first bytes, until the result is disposed.</summary>
    public Ticket Enter(ConnectionContext connection)
    {
        var ticket = new Ticket(this, connection);
        Ticket? evicted;
        lock (_lock)
        {
            ticket.MoveTo(_admitted);
            evicted = NeedsRoom() && _room.IsShort ? _overflow.Add(ticket, Preface.None) : null;
        }

        Close(evicted);
        return ticket;
    }

    private async ValueTask<bool> AdmitAsync(Ticket ticket, Preface preface)
    {
        Ticket? evicted;
        while (TryPlace(ticket, preface, out evicted) is { } measured)
        {
            await measured;
        }

        if (evicted == ticket)
        {
            rejections.OnRejected(new RejectedConnection(ticket.Connection.RemoteEndPoint, Reason));
            return false;
        }

        Close(evicted);
        lock (_lock)
        {
            return ticket.Node.List is not null;
        }
    }

    /// <summary>Returns the next measurement if that must decide; otherwise null.</summary>
    private Task? TryPlace(Ticket ticket, Preface preface, out Ticket? evicted)
    {
        evicted = null;
        lock (_lock)
        {
            ticket.GrowTo(preface == Preface.Http1 ? SmallBytes : LargeBytes);
            if (ticket.Node.List is null || !(ticket.IsInOverflow || NeedsRoom()))
            {
                return null;
            }

            if (ticket.IsInOverflow || _room.IsShort)
            {
                guards.Report(Guard.ConnectionMemory);
                evicted = _overflow.Add(ticket, preface);
                return null;
            }

            if (_unmeasuredBytes < _room.RoomBytes)
            {
                _unmeasuredBytes += 2 * ticket.Bytes;
                return null;
            }

            return (_measured ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>Whether the connections take more than they always may. That starts the measurements.</summary>
    private bool NeedsRoom()
    {
        if (_admittedBytes <= BytesMin)
        {
            return false;
        }

        if (_timer is null)
        {
            (_room, _unmeasuredBytes) = (gauge.Begin(), 0);
            _timer = time.CreateTimer(_ => Measure(), state: null, MeasureInterval, Timeout.InfiniteTimeSpan);
        }

        _wantsRoom = true;
        return true;
    }

    private void Measure()
    {
        var room = gauge.Measure(Volatile.Read(ref _wantsRoom));
        List<Ticket> shed = [];
        lock (_lock)
        {
            _room = room;
            _unmeasuredBytes = _unmeasuredBytes / 4 * 3;
            _wantsRoom = room.IsShort; // A shortage is measured until it ends.
            var keptBytes = Math.Max(_admittedBytes - room.ExcessBytes, BytesMin);
            while (_admittedBytes > keptBytes && _admitted.Last is { } newest)
            {
                shed.Add(newest.Value);
                newest.Value.MoveTo(list: null);
            }

            if (room is { IsShort: false, RoomBytes: > 0 })
            {
                _overflow.MoveAllTo(_admitted);
            }

            _measured?.SetResult();
            _measured = null;
            if (_admittedBytes + LargeBytes <= BytesMin)
            {
                _timer?.Dispose();
                _timer = null;
            }

            _timer?.Change(MeasureInterval, Timeout.InfiniteTimeSpan);
        }

        shed.ForEach(Close);
    }

    private void Close(Ticket? ticket)
    {
        if (ticket?.Connection is { } connection)
        {
            guards.Report(Guard.ConnectionMemory);
            rejections.OnRejected(new RejectedConnection(connection.RemoteEndPoint, Reason));
            connection.Abort();
        }
    }

    /// <summary>One connection. It is admitted, in the overflow, or gone.</summary>
    internal sealed class Ticket(ConnectionMemory owner, ConnectionContext connection) : IDisposable
    {
        public ConnectionContext Connection => connection;

        public LinkedListNode<Ticket> Node => field ??= new(this);

        public long Bytes { get; private set; } = SmallBytes;

        public long OverflowedAt { get; set; }

        public bool IsInOverflow => Node.List is { } list && list != owner._admitted;

        private long AdmittedBytes => Node.List == owner._admitted ? Bytes : 0;

        /// <summary>Asks for the memory of the next layer. Returns false if the connection must end.</summary>
        public ValueTask<bool> AdmitAsync(Preface preface) => owner.AdmitAsync(this, preface);

        public void GrowTo(long bytes)
        {
            owner._admittedBytes -= AdmittedBytes;
            Bytes = Math.Max(Bytes, bytes);
            owner._admittedBytes += AdmittedBytes;
        }

        public void MoveTo(LinkedList<Ticket>? list)
        {
            owner._admittedBytes -= AdmittedBytes;
            Node.List?.Remove(Node);
            list?.AddLast(Node);
            owner._admittedBytes += AdmittedBytes;
        }

        public void Dispose()
        {
            lock (owner._lock)
            {
                MoveTo(list: null);
            }
        }
    }
}
