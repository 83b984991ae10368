using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Netcd.LoadTest.Workloads.Crowd;

/// <summary>One thread that runs many connections. Another thread may touch them only within <see cref="Run{T}"/>.</summary>
/// <remarks>
/// Handshakes have an epoll set of their own, of which only a few run at a time. With one set, a connected client would wait for the
/// handshakes of all the others before it renews its leases, which clients on separate machines do not.
/// </remarks>
internal sealed class EventLoop
{
    private const int EventsMax = 64;
    private const int HandshakesMax = 4;
    private const int HandshakeSet = -1;
    private const int AddSocket = 1, RemoveSocket = 2, ChangeSocket = 3;
    private const int TickSlices = 6;

    /// <summary>x86-64 packs <c>epoll_event</c>.</summary>
    private static readonly int DataOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    private readonly int _epoll = Native.EpollCreate(flags: 0x80000); // Close on exec.
    private readonly int _handshakes = Native.EpollCreate(flags: 0x80000);
    private readonly byte[] _handshakeEvents = new byte[HandshakesMax * 16];
    private readonly List<RetryingConnection> _connections = [];
    private readonly Lock _lock = new();
    private volatile bool _isStopped;

    public EventLoop() => new Thread(Poll) { IsBackground = true }.Start();

    /// <summary>Seconds on a monotonic clock.</summary>
    public static double Now => Stopwatch.GetElapsedTime(0).TotalSeconds;

    public byte[] ReadBuffer { get; } = new byte[16 << 10];

    public T Run<T>(Func<T> work)
    {
        lock (_lock)
        {
            return work();
        }
    }

    public void Run(Action work)
    {
        lock (_lock)
        {
            work();
        }
    }

    /// <summary>Returns the connection's number. It gets a tick every 60 ms from now on.</summary>
    public int Add(RetryingConnection connection)
    {
        _connections.Add(connection);
        return _connections.Count - 1;
    }

    public void WatchHandshake(int socket, int number, int events, bool isNew) =>
        Control(_handshakes, isNew ? AddSocket : ChangeSocket, socket, number, events);

    public void EndHandshake(int socket, int number)
    {
        Control(_handshakes, RemoveSocket, socket, number, events: 0);
        Control(_epoll, AddSocket, socket, number, Native.Readable);
    }

    public void Stop() => _isStopped = true;

    private static void Control(int epoll, int operation, int socket, int number, int events)
    {
        Span<byte> wanted = stackalloc byte[16];
        MemoryMarshal.Write(wanted, events);
        MemoryMarshal.Write(wanted[DataOffset..], number);
        _ = Native.EpollControl(epoll, operation, socket, wanted);
    }

    private void Dispatch(byte[] events, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var number = BitConverter.ToInt32(events, (i * (DataOffset + 8)) + DataOffset);
            if (number == HandshakeSet)
            {
                Dispatch(_handshakeEvents, Native.EpollWait(_handshakes, _handshakeEvents, HandshakesMax, timeoutMs: 0));
            }
            else
            {
                _connections[number].OnSocketReady();
            }
        }
    }

    private void Poll()
    {
        Control(_epoll, AddSocket, _handshakes, HandshakeSet, Native.Readable);
        var (events, tickAt, slice) = (new byte[EventsMax * 16], Now, 0);
        while (!_isStopped)
        {
            var count = Native.EpollWait(_epoll, events, EventsMax, timeoutMs: (int)Math.Ceiling(Math.Max(tickAt - Now, 0) * 1000));
            lock (_lock)
            {
                Dispatch(events, count);
                if (Now is var now && now >= tickAt)
                {
                    for (var i = slice; i < _connections.Count; i += TickSlices)
                    {
                        _connections[i].Tick(now);
                    }

                    (tickAt, slice) = (now + 0.01, (slice + 1) % TickSlices);
                }
            }
        }

        _connections.ForEach(static connection => connection.Close());
        _ = Native.Close(_epoll);
        _ = Native.Close(_handshakes);
    }
}
