using Netcd.Store.V2;

namespace Netcd.Server.V2;

/// <summary>Decides when the leader expires v2 keys, and how many at once. Driver thread only.</summary>
/// <remarks>
/// Keys expire through the log, so every member removes the same keys at the same index. etcd proposes its clock twice a second and
/// removes all due keys, even 100,000 while everything else waits. Any time up to now is equally valid, so this picks one that covers a
/// thousand keys and lets other writes run in between. A cluster with etcd 2.3 members still gets the clock regularly, because they
/// report themselves unhealthy without it. A new leader waits before its first sweep, since no client could refresh a key while there
/// was no leader. So does one that was paused, since refreshes wait in its sockets.
/// </remarks>
/// <param name="store">The keys.</param>
/// <param name="grace">How long a new leader waits.</param>
/// <param name="gapMax">A longer time without a call is a pause.</param>
/// <param name="alwaysSyncs">Whether to propose the clock even when nothing is due.</param>
internal sealed class V2ExpirySweep(V2ExpiryReader store, TimeSpan grace, TimeSpan gapMax, Func<bool> alwaysSyncs)
{
    private const int KeysPerCommandMax = 1000;
    private const long IntervalNs = 500_000_000;

    private long _graceEndNs;
    private long _calledNs;
    private long _keepAliveNs; // When a new leader last proposed a sync as a keep-alive.
    private long _sweepNs; // The current sweep removes the keys that are due at this time.
    private long _proposedNs; // An already proposed command removes the keys that are due at this time.

    /// <summary>Whether the current sweep needs another command to remove all keys that were due at its start.</summary>
    public bool IsBehind => store.NextExpirationNs is { } next && next <= _sweepNs && next > _proposedNs;

    /// <summary>Call it when this member becomes the leader.</summary>
    public void BeginTerm(long nowNs)
    {
        _graceEndNs = nowNs + (grace.Ticks * TimeSpan.NanosecondsPerTick);
        _sweepNs = long.MinValue; // No sweep is running.
    }

    /// <summary>Returns the time to propose now, or null if nothing should expire yet.</summary>
    /// <param name="nowNs">The current time. It goes back only while no key has a TTL.</param>
    public long? NextTime(long nowNs)
    {
        // A pause that begins in a grace period earns no other, or keys would never expire on a member that pauses all the time.
        var wasPaused = _calledNs > _graceEndNs && (nowNs - _calledNs) / TimeSpan.NanosecondsPerTick > gapMax.Ticks;
        if (wasPaused || nowNs < _calledNs - IntervalNs)
        {
            BeginTerm(nowNs);
        }

        _calledNs = nowNs;
        if (nowNs < _graceEndNs)
        {
            return NextKeepAliveTime(nowNs);
        }

        if (nowNs - IntervalNs >= _sweepNs && (store.NextExpirationNs <= nowNs || alwaysSyncs()))
        {
            _sweepNs = nowNs;
            _proposedNs = long.MinValue;
            if (!IsBehind)
            {
                return nowNs;
            }
        }

        if (!IsBehind)
        {
            return null;
        }

        _proposedNs = store.GetExpiryCutoff(_sweepNs, KeysPerCommandMax);
        return _proposedNs;
    }

    /// <summary>
    /// Returns time zero as a keep-alive if members expect regular syncs. Nothing is due at that time, not even keys that are in the
    /// log but not yet applied.
    /// </summary>
    private long? NextKeepAliveTime(long nowNs)
    {
        if (!alwaysSyncs() || Math.Abs(nowNs - _keepAliveNs) < IntervalNs)
        {
            return null;
        }

        _keepAliveNs = nowNs;
        return 0;
    }
}
