using Netcd.Mvcc;
using Netcd.Mvcc.Leases;

namespace Netcd.Server.Leases;

/// <summary>How long the leases of the v3 API have to live. Only a leader knows. Thread-safe.</summary>
/// <remarks>Deadlines are in lease time, which stops while the leader cannot confirm renewals.</remarks>
public sealed class LeaseClocks
{
    private const long NsPerSecond = 1_000_000_000;
    private const int RevokedQueuedMax = 1000; // Besides as many as there are leases.

    private readonly RevisionReader _revisions;
    private readonly TimeProvider _clock;
    private readonly long _graceNs;
    private readonly Lock _gate = new();
    private readonly Dictionary<long, long> _ends = [];
    private readonly PriorityQueue<long, long> _soonestFirst = new(); // When to look at a lease: it may have been renewed.
    private readonly Dictionary<long, int> _renewalsInFlight = [];
    private long _renewed;
    private long _expired;
    private long _leaseTimeNs;
    private long _advancedAtNs; // By the clock, as is the next.
    private long _stopsAtNs = long.MaxValue; // Unless a renewal is confirmed before.
    private bool _isRunning;

    /// <param name="revisions">Has the leases, as the log says.</param>
    /// <param name="clock">By which they end.</param>
    /// <param name="grace">How much longer they live under a new leader: while there was none, nobody could renew them.</param>
    internal LeaseClocks(RevisionReader revisions, TimeProvider clock, TimeSpan grace)
    {
        (_revisions, _clock) = (revisions, clock);
        _graceNs = grace.Ticks * TimeSpan.NanosecondsPerTick;
    }

    /// <summary>Whether this member leads, and so knows.</summary>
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

    /// <summary>How often this member had leases live on.</summary>
    public long Renewed => Volatile.Read(ref _renewed);

    /// <summary>How many leases ended because their time was over.</summary>
    public long Expired => Volatile.Read(ref _expired);

    /// <summary>How many leases wait to be looked at, revoked ones among them. Driver thread only.</summary>
    internal int QueuedCount => _soonestFirst.Count;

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

    /// <summary>How many whole seconds a lease has left; null if there is no such lease.</summary>
    public long? SecondsLeft(long id)
    {
        lock (_gate)
        {
            return _ends.TryGetValue(id, out var endNs) ? Math.Max(endNs - NowNs(), 0) / NsPerSecond : null;
        }
    }

    /// <summary>All leases, the soonest to end first.</summary>
    public IReadOnlyList<long> List()
    {
        KeyValuePair<long, long>[] ends;
        lock (_gate)
        {
            ends = [.. _ends]; // The driver needs the lock in each turn, so they are sorted outside.
        }

        return [.. ends.OrderBy(static lease => lease.Value).Select(static lease => lease.Key)];
    }

    /// <summary>Starts the clocks of all leases, because this member leads now. Driver thread, as all that follows.</summary>
    internal void Start()
    {
        lock (_gate)
        {
            Clear();
            NowNs();
            _isRunning = true;
            foreach (var lease in _revisions.Leases.List())
            {
                Begin(lease.Id, lease.RemainingTtlSeconds > 0 ? lease.RemainingTtlSeconds : lease.TtlSeconds, _graceNs);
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

    /// <summary>Starts the clock of a lease that was granted.</summary>
    internal void Add(Lease lease)
    {
        lock (_gate)
        {
            if (_isRunning)
            {
                Begin(lease.Id, lease.TtlSeconds, graceNs: 0);
            }
        }
    }

    /// <summary>Forgets a lease that was revoked.</summary>
    internal void Remove(long id)
    {
        lock (_gate)
        {
            if (_ends.Remove(id, out var endNs) && endNs <= NowNs())
            {
                _expired++;
            }

            // A revoked lease would stay in the queue until its time is over, which may be years.
            if (_soonestFirst.Count > (2 * _ends.Count) + RevokedQueuedMax)
            {
                _soonestFirst.Clear();
                _soonestFirst.EnqueueRange(_ends.Select(static lease => (lease.Key, lease.Value)));
            }
        }
    }

    /// <summary>Leases that are over. They come again after a while if they are still there, for a proposal may be lost.</summary>
    internal List<long> TakeExpired(int countMax, TimeSpan comesAgainAfter)
    {
        var over = new List<long>();
        lock (_gate)
        {
            var nowNs = NowNs();
            while (over.Count < countMax && _soonestFirst.TryPeek(out var id, out var lookNs) && lookNs <= nowNs)
            {
                _soonestFirst.Dequeue();
                if (!_ends.TryGetValue(id, out var endNs))
                {
                    continue; // It was revoked.
                }

                if (endNs <= nowNs && _renewalsInFlight.ContainsKey(id))
                {
                    endNs = nowNs + NsPerSecond;
                }
                else if (endNs <= nowNs)
                {
                    over.Add(id);
                    endNs = nowNs + (comesAgainAfter.Ticks * TimeSpan.NanosecondsPerTick);
                }

                _soonestFirst.Enqueue(id, endNs);
            }
        }

        return over;
    }

    /// <summary>Advances lease time and returns it. Call it under the lock.</summary>
    private long NowNs()
    {
        var clockNs = _clock.NowNs();
        if (_isRunning && _stopsAtNs > _advancedAtNs)
        {
            _leaseTimeNs += Math.Min(clockNs, _stopsAtNs) - _advancedAtNs;
        }

        _advancedAtNs = clockNs;
        return _leaseTimeNs;
    }

    private void RestartStallTimer()
    {
        NowNs();
        _stopsAtNs = _advancedAtNs + _graceNs;
    }

    private bool IsAlive(long id) => _ends.TryGetValue(id, out var endNs) && (endNs > NowNs() || _renewalsInFlight.ContainsKey(id));

    /// <summary>Gives a live lease its whole TTL. Returns that in seconds, or 0 if the lease is not alive.</summary>
    private long Extend(long id)
    {
        if (!IsAlive(id) || !_revisions.Leases.TryFind(id, out var lease))
        {
            return 0;
        }

        _ends[id] = EndOf(NowNs(), lease.TtlSeconds);
        return lease.TtlSeconds;
    }

    private void Clear()
    {
        _ends.Clear();
        _soonestFirst.Clear();
    }

    private void Begin(long id, long seconds, long graceNs)
    {
        var endNs = EndOf(NowNs() + graceNs, seconds);
        _ends[id] = endNs;
        _soonestFirst.Enqueue(id, endNs);
    }

    /// <summary>The longest lease, of 9,000,000,000 s, ends about when time itself does.</summary>
    private static long EndOf(long fromNs, long seconds) =>
        (long)Math.Min(fromNs + ((decimal)seconds * NsPerSecond), long.MaxValue);
}
