using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Netcd.LoadTest.Workloads.Crowd;

/// <summary>One thread that runs many connections. Another thread may touch them only within <see cref="Run{T}"/>.</summary>
internal sealed class EventLoop
{
    private const int EventsMax = 64;
    private const int TickSlices = 6;

    /// <summary>x86-64 packs <c>epoll_event</c>.</summary>
    private static readonly int DataOffset = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    private readonly int _epoll = Native.EpollCreate(flags: 0x80000); // Close on exec.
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

    public void Watch(int socket, int number, int events, bool isNew)
    {
        Span<byte> wanted = stackalloc byte[16];
        MemoryMarshal.Write(wanted, events);
        MemoryMarshal.Write(wanted[DataOffset..], number);
        _ = Native.EpollControl(_epoll, operation: isNew ? 1 : 3, socket, wanted);
    }

    public void Stop() => _isStopped = true;

    private void Poll()
    {
        var (events, tickAt, slice) = (new byte[EventsMax * 16], Now, 0);
        while (!_isStopped)
        {
            var count = Native.EpollWait(_epoll, events, EventsMax, timeoutMs: (int)Math.Ceiling(Math.Max(tickAt - Now, 0) * 1000));
            lock (_lock)
            {
                for (var i = 0; i < count; i++)
                {
                    _connections[BitConverter.ToInt32(events, (i * (DataOffset + 8)) + DataOffset)].OnSocketReady();
                }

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
    }
}
