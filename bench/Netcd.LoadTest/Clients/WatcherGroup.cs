using System.Diagnostics;
using System.Net;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;

namespace Netcd.LoadTest.Clients;

/// <summary>
/// Measures fan-out to many watchers of one directory. Each write starts when all watchers have received the previous one, and is timed
/// until the last watcher receives it.
/// </summary>
internal sealed class WatcherGroup(int watcherCount) : IDisposable
{
    public const string Directory = "watched";
    public const int ValueBytes = 64;

    private readonly CountdownEvent _established = new(watcherCount);
    private readonly SemaphoreSlim _allReceived = new(initialCount: 0);
    private readonly List<IWatcher> _watchers = [];
    private int _pendingCount;
    private long _lastReceivedTicks;
    private int _errorCount;

    public int ErrorCount => _errorCount;

    /// <summary>Starts all watchers and blocks until each has received its response headers.</summary>
    public void Start(Func<IWatcher> watcher) => Start(watcher, watcherCount);

    /// <summary>Starts the watchers, spread evenly over the given number of connections.</summary>
    public void Start(Func<IWatcher> connection, int connectionCount)
    {
        for (var i = 0; i < connectionCount; i++)
        {
            _watchers.Add(connection());
            _watchers[^1].Start();
        }

        _established.Wait(TimeSpan.FromSeconds(60));
        _errorCount += _established.CurrentCount;
    }

    /// <summary>Writes for the given duration. Returns the latencies from each write to its last watcher.</summary>
    public Latencies Write(IPEndPoint server, TimeSpan duration)
    {
        using var client = new V2PutClient(server, V2RequestTemplate.Put(Directory, ValueBytes));
        return Write(client, duration);
    }

    /// <inheritdoc cref="Write(IPEndPoint, TimeSpan)"/>
    public Latencies Write(IPutClient client, TimeSpan duration)
    {
        var latencies = new Latencies();
        var start = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(start) < duration && _errorCount == 0)
        {
            _pendingCount = watcherCount;
            var sent = Stopwatch.GetTimestamp();
            _errorCount += client.TryPut(key: 0) ? 0 : 1;
            _errorCount += _allReceived.Wait(TimeSpan.FromSeconds(30)) ? 0 : 1;
            latencies.Add(_lastReceivedTicks - sent);
        }

        return latencies;
    }

    /// <summary>Called when a watcher has received its response headers.</summary>
    public void OnEstablished(int status)
    {
        if (status / 100 == 2 && !_established.IsSet)
        {
            _established.Signal();
        }
        else
        {
            OnFailed();
        }
    }

    /// <summary>Called when a watcher has received an event.</summary>
    public void OnEvent()
    {
        if (Interlocked.Decrement(ref _pendingCount) == 0)
        {
            _lastReceivedTicks = Stopwatch.GetTimestamp();
            _allReceived.Release();
        }
    }

    /// <summary>Called when a watch has failed or the server has closed it unexpectedly.</summary>
    public void OnFailed() => Interlocked.Increment(ref _errorCount);

    public void Dispose()
    {
        foreach (var watcher in _watchers)
        {
            watcher.Dispose();
        }

        _established.Dispose();
        _allReceived.Dispose();
    }
}
