using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Netcd.Http.Accepting;

/// <summary>Enforces a connection limit. When all slots are taken, a new connection waits for one. Thread-safe.</summary>
#pragma warning disable CA1001 // The semaphore needs no disposal unless its wait handle is used.
internal sealed class ConnectionSlots(ConnectionLimit limit, ILogger logger)
#pragma warning restore CA1001
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _free = new(limit.ConnectionsMax);
    private readonly Lock _lock = new();
    private readonly HashSet<LimitedConnection> _taken = [];
    private long _nextLogMs;

    /// <summary>Waits for a free slot and assigns it to the connection.</summary>
    public async ValueTask<ConnectionContext> AcquireAsync(
        ConnectionContext accepted, EndPoint endPoint, CancellationToken cancellationToken)
    {
        while (!await _free.WaitAsync(TimeSpan.Zero, cancellationToken))
        {
            LogLimitReached(endPoint);
            limit.Guards?.OnActed(ConnectionGuard.Slots);
            if (limit.EvictsIdle)
            {
                EvictLongestIdle();
            }

            if (await _free.WaitAsync(RetryInterval, cancellationToken))
            {
                break;
            }
        }

        var admitted = new LimitedConnection(accepted, this);
        admitted.Features.Set(limit.Guards);
        lock (_lock)
        {
            _taken.Add(admitted);
        }

        return admitted;
    }

    public void Release(LimitedConnection connection)
    {
        lock (_lock)
        {
            if (!_taken.Remove(connection))
            {
                return; // Already disposed.
            }
        }

        _free.Release();
    }

    private void EvictLongestIdle()
    {
        LimitedConnection? longestIdle;
        lock (_lock)
        {
            longestIdle = _taken.MinBy(static connection => connection.Idle.SinceMs ?? long.MaxValue);
        }

        longestIdle?.Idle.TryClose(); // Does nothing if every connection is serving a request.
    }

    private void LogLimitReached(EndPoint endPoint)
    {
        lock (_lock)
        {
            if (Environment.TickCount64 < _nextLogMs)
            {
                return;
            }

            _nextLogMs = Environment.TickCount64 + (long)LogInterval.TotalMilliseconds;
        }

        HttpLog.NoPlaceFree(logger, limit.ConnectionsMax, endPoint, limit.Advice);
    }
}
