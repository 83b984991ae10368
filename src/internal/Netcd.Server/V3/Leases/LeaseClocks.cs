using Netcd.Mvcc;
using Netcd.Mvcc.Leases;

namespace Netcd.Server.V3.Leases;

/// <summary>Tracks the remaining TTLs of v3 leases. Only the leader has them. Thread-safe.</summary>
/// <remarks>Deadlines are in lease time, which stops while the leader does not run or cannot confirm renewals.</remarks>
public sealed class LeaseClocks
{
    private const long NsPerSecond = 1_000_000_000;
    private const long PauseNs = NsPerSecond / 10; // What a pause counts as. Leases must also end on a member that pauses all the time.
    private const int RevokedQueuedMax = 1000; // Allowed in addition to one per live lease.

    private readonly MvccReader _revisions;
    private readonly TimeProvider _clock;
    private readonly long _graceNs;
    private readonly TimeSpan _gapMax;
    private readonly Lock _gate = new();
    private readonly Dictionary<long, long> _expiries = [];
    private readonly PriorityQueue<long, long> _checkQueue = new(); // When to check each lease. It may have been renewed by then.
    private readonly Dictionary<long, int> _renewalsInFlight = [];
    private readonly HashSet<long> _checkpointsInFlight = []; // Or applied by other members, and not stored here.
    private long _renewed;
    private long _expired;
    private long _leaseTimeNs;
    private long _advancedAtNs; // In clock time, like the next field.
    private long _stopsAtNs = long.MaxValue; // When lease time pauses, unless a renewal is confirmed first.
    private bool _isRunning;

    /// <param name="revisions">The store with the replicated leases.</param>
    /// <param name="clock">The clock by which they expire.</param>
    /// <param name="grace">The extra time they get under a new leader, since no client could renew them without one.</param>
    /// <param name="gapMax">A longer time without a call is a pause of the process, during which renewals waited unread.</param>
    internal LeaseClocks(MvccReader revisions, TimeProvider clock, TimeSpan grace, TimeSpan gapMax)
    {
        (_revisions, _clock, _gapMax) = (revisions, clock, gapMax);
        _graceNs = grace.Ticks * TimeSpan.NanosecondsPerTick;
    }

    /// <summary>Whether this member is the leader and runs the clocks.</summary>
    public bool IsRunning
    {
        get
        {
            lock (_gate)
            {
                return _isRunning;
            }
        }
    }

    /// <summary>The number of renewals on this member.</summary>
    public long Renewed => Volatile.Read(ref _renewed);

    /// <summary>The number of leases that expired.</summary>
    public long Expired => Volatile.Read(ref _expired);

    /// <summary>The number of leases queued for a check, including revoked ones. Driver thread only.</summary>
    internal int QueuedCount => _checkQueue.Count;

    /// <summary>Keeps a lease from expiring until <see cref="EndRenewal"/>. Returns false, and does nothing, if it is not alive.</summary>
    internal bool TryBeginRenewal(long id)
    {
        lock (_gate)
        {
            if (!IsAlive(id))
            {
                return false;
            }

            if (_renewalsInFlight.Count == 0)
            {
                RestartStallTimer();
            }

            _renewalsInFlight[id] = _renewalsInFlight.GetValueOrDefault(id) + 1;
            return true;
        }
    }

    /// <summary>Extends the lease, whether or not the renewal was confirmed.</summary>
    internal void EndRenewal(long id)
    {
        lock (_gate)
        {
            Extend(id);
            if (--_renewalsInFlight[id] == 0)
            {
                _renewalsInFlight.Remove(id);
            }

            if (_renewalsInFlight.Count == 0)
            {
                NowNs();
                _stopsAtNs = long.MaxValue;
            }
        }
    }

    /// <summary>Renews a lease. The caller has waited for a read index.</summary>
    /// <returns>Its TTL in seconds; 0 if it does not exist or has expired; null if this member does not lead.</returns>
    internal long? Renew(long id)
    {
        lock (_gate)
        {
            if (!_isRunning)
            {
                return null;
            }

            if (_renewalsInFlight.Count > 0)
            {
                RestartStallTimer();
            }

            var seconds = Extend(id);
            _renewed += seconds > 0 ? 1 : 0;
            return seconds;
        }
    }

    /// <summary>Returns a lease's remaining TTL in whole seconds, or null if there is no such lease.</summary>
    public long? SecondsLeft(long id) => MillisecondsLeft(id) / 1000;

    /// <summary>Returns a lease's remaining TTL in milliseconds, or null if there is no such lease.</summary>
    public long? MillisecondsLeft(long id)
    {
        lock (_gate)
        {
            return TryGetEnd(id, out var endNs) ? Math.Max(endNs - _leaseTimeNs, 0) / (NsPerSecond / 1000) : null;
        }
    }

    /// <summary>Lists all leases, the soonest to expire first.</summary>
    public IReadOnlyList<long> List()
    {
        (long Id, long EndNs)[] expiries;
        lock (_gate)
        {
            expiries = [.. ListEnds()]; // Sort outside the lock, which the driver needs in each iteration.
        }

        return [.. expiries.OrderBy(static lease => lease.EndNs).Select(static lease => lease.Id)];
    }

    /// <summary>
    /// Starts the clocks of all leases when this member becomes the leader. This and the following methods run on the driver thread.
    /// </summary>
    internal void Start()
    {
        lock (_gate)
        {
            Clear();
            NowNs();
            _isRunning = true;
            foreach (var lease in _revisions.Leases.List())
            {
                StartClock(lease.Id, lease.RemainingTtlSeconds > 0 ? lease.RemainingTtlSeconds : lease.TtlSeconds, _graceNs);
            }
        }
    }

    internal void Stop()
    {
        lock (_gate)
        {
            Clear();
            _isRunning = false;
        }
    }

    /// <summary>Advances lease time, so that a quiet period is not taken for a pause.</summary>
    internal void Tick()
    {
        lock (_gate)
        {
            NowNs();
        }
    }

    /// <summary>Starts the clock of a newly granted lease.</summary>
    internal void Add(Lease lease)
    {
        lock (_gate)
        {
            if (_isRunning)
            {
                StartClock(lease.Id, lease.TtlSeconds, graceNs: 0);
            }
        }
    }

    /// <summary>Removes a revoked lease.</summary>
    internal void Remove(long id)
    {
        lock (_gate)
        {
            _checkpointsInFlight.Remove(id);
            if (TryGetEnd(id, out var endNs) && _expiries.Remove(id) && endNs <= _leaseTimeNs)
            {
                _expired++;
            }

            // Rebuild the queue. Otherwise a revoked lease stays in it until its expiry, which may be years away.
            if (_checkQueue.Count > (2 * _expiries.Count) + RevokedQueuedMax)
            {
                _checkQueue.Clear();
                _checkQueue.EnqueueRange(ListEnds());
            }
        }
    }

    /// <summary>
    /// Returns expired leases. Each is returned again after a delay if it still exists, since its revocation may be lost.
    /// </summary>
    internal List<long> TakeExpired(int countMax, TimeSpan retryDelay)
    {
        var expired = new List<long>();
        lock (_gate)
        {
            var nowNs = NowNs();
            while (expired.Count < countMax && _checkQueue.TryPeek(out var id, out var checkNs) && checkNs <= nowNs)
            {
                _checkQueue.Dequeue();
                if (!TryGetEnd(id, out var endNs))
                {
                    continue; // It was revoked.
                }

                if (endNs <= nowNs && _renewalsInFlight.ContainsKey(id))
                {
                    endNs = nowNs + NsPerSecond;
                }
                else if (endNs <= nowNs)
                {
                    expired.Add(id);
                    endNs = nowNs + (retryDelay.Ticks * TimeSpan.NanosecondsPerTick);
                }

                _checkQueue.Enqueue(id, endNs);
            }
        }

        return expired;
    }

    /// <summary>Makes the next renewal of each long lease clear its checkpoint, which a restart may have lost only here.</summary>
    internal void AssumeCheckpoints(TimeSpan interval)
    {
        lock (_gate)
        {
            _checkpointsInFlight.UnionWith(
                _expiries.Keys.Where(id => _revisions.Leases.TryFind(id, out var lease) && lease.TtlSeconds > interval.TotalSeconds));
        }
    }

    internal long[] ListUnordered()
    {
        lock (_gate)
        {
            return [.. _expiries.Keys];
        }
    }

    /// <summary>Dequeues leases, and returns the remaining TTLs of those that a new leader would give more than an interval.</summary>
    internal List<(long Lease, long RemainingTtlSeconds)> TakeCheckpoints(Queue<long> leases, int countMax, TimeSpan interval)
    {
        var checkpoints = new List<(long, long)>();
        lock (_gate)
        {
            var nowNs = NowNs();
            for (var count = 0; count < countMax && leases.TryDequeue(out var id); count++)
            {
                if (TryGetEnd(id, out var endNs) && endNs > nowNs && _revisions.Leases.TryFind(id, out var lease)
                    && (lease.RemainingTtlSeconds > 0 ? lease.RemainingTtlSeconds : lease.TtlSeconds) > interval.TotalSeconds
                    && ((endNs - nowNs - 1) / NsPerSecond) + 1 is var left && left < lease.TtlSeconds)
                {
                    checkpoints.Add((id, left));
                    _checkpointsInFlight.Add(id);
                }
            }
        }

        return checkpoints;
    }

    internal void OnCheckpointsApplied(IEnumerable<(long Lease, long RemainingTtlSeconds)> checkpoints)
    {
        lock (_gate)
        {
            _checkpointsInFlight.ExceptWith(checkpoints.Select(static checkpoint => checkpoint.Lease));
        }
    }

    /// <summary>Whether a new leader might start the lease from less than its full TTL. Thread-safe.</summary>
    internal bool HasCheckpoint(long id)
    {
        lock (_gate)
        {
            return _checkpointsInFlight.Contains(id) || (_revisions.Leases.TryFind(id, out var lease) && lease.RemainingTtlSeconds > 0);
        }
    }

    /// <summary>Advances lease time and returns it. Call it under the lock.</summary>
    private long NowNs()
    {
        var clockNs = _clock.GetElapsedTime(startingTimestamp: 0).Ticks * TimeSpan.NanosecondsPerTick;
        if (_isRunning && _stopsAtNs > _advancedAtNs)
        {
            var elapsedNs = Math.Min(clockNs, _stopsAtNs) - _advancedAtNs;
            var isPause = (clockNs - _advancedAtNs) / TimeSpan.NanosecondsPerTick > _gapMax.Ticks;
            _leaseTimeNs += isPause ? Math.Min(elapsedNs, PauseNs) : elapsedNs;
        }

        _advancedAtNs = clockNs;
        return _leaseTimeNs;
    }

    /// <summary>Advances lease time, and returns when a lease ends.</summary>
    private bool TryGetEnd(long id, out long endNs)
    {
        NowNs();
        return _expiries.TryGetValue(id, out endNs);
    }

    private IEnumerable<(long Id, long EndNs)> ListEnds() => _expiries.Select(static lease => (lease.Key, lease.Value));

    private void RestartStallTimer()
    {
        NowNs();
        _stopsAtNs = _advancedAtNs + _graceNs;
    }

    private bool IsAlive(long id) => TryGetEnd(id, out var endNs) && (endNs > _leaseTimeNs || _renewalsInFlight.ContainsKey(id));

    /// <summary>Resets a live lease to its full TTL. Returns the TTL in seconds, or 0 if the lease is not alive.</summary>
    private long Extend(long id)
    {
        if (!IsAlive(id) || !_revisions.Leases.TryFind(id, out var lease))
        {
            return 0;
        }

        _expiries[id] = ExpiryOf(NowNs(), lease.TtlSeconds);
        return lease.TtlSeconds;
    }

    private void Clear()
    {
        _expiries.Clear();
        _checkQueue.Clear();
        _checkpointsInFlight.Clear();
    }

    private void StartClock(long id, long seconds, long graceNs)
    {
        var endNs = ExpiryOf(NowNs() + graceNs, seconds);
        _expiries[id] = endNs;
        _checkQueue.Enqueue(id, endNs);
    }

    /// <summary>Saturates, since the longest TTL of 9,000,000,000 s can exceed the range of the clock.</summary>
    private static long ExpiryOf(long fromNs, long seconds) =>
        long.CreateSaturating(fromNs + ((Int128)seconds * NsPerSecond));
}
