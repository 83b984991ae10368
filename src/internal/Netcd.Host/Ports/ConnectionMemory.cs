using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Netcd.Http;
using Netcd.Http.Accepting;
using Netcd.Http.Tls;
using Netcd.Server.Logging;
using Netcd.Server.Memory;
using Netcd.Transport;

namespace Netcd.Host.Ports;

/// <summary>Admits the connections, streams and watches of clients while memory is really free (decision 30). Thread-safe.</summary>
/// <remarks>
/// Clients and replicated data share one heap, and a member cannot refuse what the cluster has committed. So whoever asks for more is
/// refused well before the heap is full, and a connection is closed only if the heap fills all the same.
/// <para>
/// The invariant: each open connection is either admitted, and counted in <see cref="ClientBytes"/>, or one of the few
/// <see cref="ReservedConnections"/>. Garbage alone closes no connection: only what a full collection has found alive does.
/// </para>
/// <para>
/// For example, in a heap of 192 MiB with 10 MiB of data, a client leaks watches. At 95 MiB it holds three times what is left for streams,
/// and its next watch fails. Others still connect, until 128 MiB are alive; further clients get only reserved connections. If the data then
/// grows until 144 MiB stay alive, the largest connection is closed, which is the one that leaks.
/// </para>
/// </remarks>
internal sealed class ConnectionMemory(
    HeapMonitor heap, IRejectedConnectionListener rejections, GuardCounters guards, TimeProvider time, ILogger logger)
{
    public const string Reason = "too little memory for another connection";

    /// <summary>The usual size of a connection with HTTP/1.1 alone. Sizes set the steps between measurements, and refuse nobody.</summary>
    internal const long SmallBytes = 12 << 10;

    /// <summary>The same with HTTP/2 or TLS.</summary>
    internal const long LargeBytes = 60 << 10;

    /// <summary>A connection asks for the memory of its streams and watches in such steps. It gets the first with its admission.</summary>
    internal const long StepBytes = 64 << 10;

    /// <summary>What a connection may take again without asking. So a full member serves the usual bursts of its clients.</summary>
    internal const long UnusedGrantBytesMax = 4 << 20;

    /// <summary>A connection may hold so many times what is left, so that no single one causes a shortage.</summary>
    internal const int ShareOfFree = 3;

    internal static readonly TimeSpan MeasureInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Gives a burst of requests time to end, and a compaction time to free the history.</summary>
    internal static readonly TimeSpan DangerTimeMax = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly LinkedList<Ticket> _admitted = [];
    private readonly ReservedConnections _reserved = new(time);
    private readonly LogThrottle _lines = new(time);
    private MemoryUse _use;
    private long _unmeasuredBytes; // What the connections that were just admitted may still allocate.
    private long _admittedBytes;
    private long _streamBytes;
    private long _clientBytesAtMeasurement;
    private long _clientBytesAtCollection;
    private long? _inDangerSince;
    private bool _wantsFreeMemory;
    private bool _hasRefused;
    private TaskCompletionSource? _measured;
    private ITimer? _timer;

    /// <summary>Connections may always take about this much of the heap, whatever else fills it. Below it nothing is measured.</summary>
    public long BytesMin { get; init; } = MemoryBudget.OfThisProcess.LimitBytes / 8;

    /// <summary>Returns the memory that clients must leave to the member's store.</summary>
    public Func<long> ReserveBytes { get; set; } = static () => 0;

    /// <summary>Drops the backlogs of watch streams before anybody is refused. Returns the most that this can have freed.</summary>
    public Func<long> DropBacklogs { get; set; } = static () => 0;

    /// <summary>Called when a collection has found memory short, so that the store can give up history.</summary>
    public Action? OnShortage { get; set; }

    /// <summary>What all clients hold, by the usual sizes.</summary>
    private long ClientBytes => _admittedBytes + Volatile.Read(ref _streamBytes);

    /// <summary>Registers a connection before its first bytes, until the result is disposed.</summary>
    public Ticket Enter(ConnectionContext connection)
    {
        var ticket = new Ticket(this, connection);
        Ticket? evicted;
        lock (_lock)
        {
            ticket.MoveTo(_admitted);
            evicted = NeedsFreeMemory() && _use.IsShort ? _reserved.Add(ticket, Preface.None) : null;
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
            if (ticket.Node.List is null || !(ticket.IsReserved || NeedsFreeMemory()))
            {
                return null;
            }

            if (ticket.IsReserved || _use.IsShort)
            {
                guards.Report(Guard.ConnectionMemory);
                evicted = _reserved.Add(ticket, preface);
                return null;
            }

            if (_unmeasuredBytes < _use.FreeBytes)
            {
                _unmeasuredBytes += 2 * ticket.Bytes;
                return null;
            }

            return (_measured ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private bool MayGrow(Ticket ticket, long heldBytes)
    {
        long freeBytes;
        lock (_lock)
        {
            if (!NeedsFreeMemory())
            {
                return true;
            }

            // Both figures lag. What clients have added since counts by the usual sizes.
            var liveBytes = Math.Min(_use.UsedBytes - _clientBytesAtMeasurement, _use.LiveBytes - _clientBytesAtCollection) + ClientBytes;
            freeBytes = Math.Max(_use.StreamsLevel - liveBytes, 0);
            if (heldBytes <= ShareOfFree * freeBytes)
            {
                return true;
            }

            if (!_hasRefused && TryDropBacklogs())
            {
                return MayGrow(ticket, heldBytes);
            }

            _hasRefused = true;
        }

        guards.Report(Guard.StreamMemory);
        if (_lines.ShouldLog("streams", linesMax: 1, out var suppressed))
        {
            var from = ticket.Connection.RemoteEndPoint?.ToString() ?? "unknown";
            var name = RejectedConnectionLog.Sanitize(ticket.Connection.Features.Get<TlsPeer>()?.CommonName ?? "");
            MemberHostLog.ConnectionTooLarge(logger, from, name, heldBytes >> 10, freeBytes >> 10, new SuppressedLines(suppressed));
        }

        return false;
    }

    private bool TryDropBacklogs()
    {
        var freedBytes = DropBacklogs();
        if (freedBytes == 0)
        {
            return false;
        }

        guards.Report(Guard.SlowReader);
        heap.OnFreed(freedBytes);
        _use = heap.WithoutFreed(_use);
        return true;
    }

    /// <summary>Whether the clients take more than they always may. That starts the measurements.</summary>
    private bool NeedsFreeMemory()
    {
        if (ClientBytes <= BytesMin)
        {
            return false;
        }

        if (_timer is null)
        {
            _use = heap.BeginMeasuring(ReserveBytes());
            _clientBytesAtMeasurement = ClientBytes;
            _clientBytesAtCollection = _unmeasuredBytes = 0;
            _inDangerSince = null;
            _timer = time.CreateTimer(_ => Measure(), state: null, MeasureInterval, Timeout.InfiniteTimeSpan);
        }

        _wantsFreeMemory = true;
        return true;
    }

    private void Measure()
    {
        var use = heap.Measure(ReserveBytes(), Volatile.Read(ref _wantsFreeMemory), Volatile.Read(ref _hasRefused));
        var isCollected = use.Collection != _use.Collection;
        List<Ticket> shed = [];
        lock (_lock)
        {
            _use = heap.WithoutFreed(use);
            if (_use.IsShort)
            {
                TryDropBacklogs();
            }

            use = _use;
            _clientBytesAtMeasurement = ClientBytes;
            _unmeasuredBytes = _unmeasuredBytes / 4 * 3;
            _wantsFreeMemory = false;
            _inDangerSince = use.LiveBytes > use.DangerLevel ? _inDangerSince ?? time.GetTimestamp() : null;
            if (isCollected)
            {
                _clientBytesAtCollection = ClientBytes;
                _hasRefused = false;
                if (_inDangerSince is { } since && (use.LiveBytes > use.CriticalLevel || time.GetElapsedTime(since) >= DangerTimeMax))
                {
                    shed = RemoveLargest(Math.Min(use.LiveBytes - use.ConnectionsLevel, ClientBytes - BytesMin));
                    _inDangerSince = null;
                }
            }

            if (use is { IsShort: false, FreeBytes: > 0 })
            {
                _reserved.MoveAllTo(_admitted);
            }

            _measured?.SetResult();
            _measured = null;
            if (ClientBytes + LargeBytes <= BytesMin)
            {
                _timer?.Dispose();
                _timer = null;
            }

            _timer?.Change(MeasureInterval, Timeout.InfiniteTimeSpan);
        }

        shed.ForEach(Close);
        if (isCollected && use.IsShort)
        {
            OnShortage?.Invoke();
        }
    }

    /// <summary>Among connections of about the same size, the newest go first.</summary>
    private List<Ticket> RemoveLargest(long bytes)
    {
        List<Ticket> removed = [];
        foreach (var ticket in _admitted.Reverse().OrderByDescending(static one => one.StreamBytes / StepBytes).TakeWhile(_ => bytes > 0))
        {
            bytes -= ticket.Bytes + ticket.StreamBytes;
            removed.Add(ticket);
        }

        removed.ForEach(static ticket => ticket.MoveTo(list: null));
        return removed;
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

    /// <summary>One connection. It is admitted, among the reserved connections, or gone.</summary>
    internal sealed class Ticket(ConnectionMemory owner, ConnectionContext connection) : IConnectionMemory, IDisposable
    {
        private long _streamBytes;
        private long _grantedBytes = StepBytes;

        public long StreamBytes => Volatile.Read(ref _streamBytes);

        public ConnectionContext Connection => connection;

        public LinkedListNode<Ticket> Node => field ??= new(this);

        public long Bytes { get; private set; } = SmallBytes;

        public long ReservedAt { get; set; }

        public bool IsReserved => Node.List is { } list && list != owner._admitted;

        private long AdmittedBytes => Node.List == owner._admitted ? Bytes : 0;

        /// <summary>Asks for the memory of the next layer. Returns false if the connection must end.</summary>
        public ValueTask<bool> AdmitAsync(Preface preface) => owner.AdmitAsync(this, preface);

        public bool TryAdd(long bytes)
        {
            var heldBytes = Add(bytes);
            if (heldBytes <= Volatile.Read(ref _grantedBytes))
            {
                return true;
            }

            if (!owner.MayGrow(this, heldBytes))
            {
                Remove(bytes);
                return false;
            }

            Volatile.Write(ref _grantedBytes, heldBytes + StepBytes);
            return true;
        }

        public void Remove(long bytes)
        {
            var keptBytes = Add(-bytes) + UnusedGrantBytesMax;
            if (Volatile.Read(ref _grantedBytes) > keptBytes)
            {
                Volatile.Write(ref _grantedBytes, keptBytes);
            }
        }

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

        private long Add(long bytes)
        {
            Interlocked.Add(ref owner._streamBytes, bytes);
            return Interlocked.Add(ref _streamBytes, bytes);
        }
    }
}
