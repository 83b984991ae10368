using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Logging;
using Netcd.Server.State;
using Netcd.Server.Time;

namespace Netcd.Server.Driver;

/// <summary>
/// Handles a system clock that differs from the cluster's (decision 10): it sets the cluster's where that harms no TTL, and otherwise
/// publishes and saves the offset. Driver thread only.
/// </summary>
internal sealed class ClockOffsetKeeper(
    SteadyClock clock, LeaderClockSync sync, RaftNode node, ClusterMembership membership, AppliedState state, MemberMarkers markers,
    TimeSpan requestTimeout, TimeProvider system, ILogger logger)
{
    /// <summary>As in etcd, a key that would expire before this year is permanent.</summary>
    private const int FirstYearOfTtls = 2000;

    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly (long Timestamp, DateTimeOffset Time) _start = (system.GetTimestamp(), system.GetUtcNow());
    private (long Timestamp, DateTimeOffset Time) _lastStep = (system.GetTimestamp(), system.GetUtcNow());
    private TimeSpan _saved = markers.ReadClockOffset().Offset;
    private TimeSpan _published;
    private long? _failedAt;

    private TimeSpan Offset => system.GetUtcNow() - clock.GetUtcNow();

    /// <summary>An expired token stays stored until the next login, and an earlier time would revive it.</summary>
    private bool MayHaveTtls => state.V2Store.NextExpirationNs is not null || node.LastApplied != node.Last
        || state.V3Store.Tokens.LastExpiryMs > (Offset < TimeSpan.Zero ? system : clock).GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>
    /// Returns the saved offset, or zero: the system clock may have been set since, as at a boot. Of the two times it takes the earlier,
    /// unless the cluster had already passed that.
    /// </summary>
    public static TimeSpan ChooseAtStart((TimeSpan Offset, long AtUnixSeconds) saved, DateTimeOffset now)
    {
        var (earlier, later) = saved.Offset > TimeSpan.Zero ? (saved.Offset, TimeSpan.Zero) : (TimeSpan.Zero, saved.Offset);
        return (now - earlier + (2 * Tolerance)).ToUnixTimeSeconds() >= saved.AtUnixSeconds ? earlier : later;
    }

    /// <summary>Call it once the log has been replayed. A member that lacks a committed TTL cannot lead, so its time is replaced.</summary>
    public void Start()
    {
        if (_saved != TimeSpan.Zero && !MayHaveTtls)
        {
            clock.Reset();
        }
        else
        {
            Publish(ChooseAtStart(markers.ReadClockOffset(), system.GetUtcNow()));
        }
    }

    public void Tick()
    {
        if (!sync.Synchronized.IsCompleted)
        {
            return;
        }

        var startedAt = system.GetTimestamp();
        if (Offset.Duration() >= Tolerance)
        {
            ResetIfHarmless();
        }

        var offset = Offset;
        if (system.GetElapsedTime(startedAt) < Tolerance / 100) // Otherwise this thread was paused between two readings.
        {
            Publish(offset);
            Save();
        }
    }

    private void ResetIfHarmless()
    {
        if (sync.FollowsEtcd)
        {
            // An etcd expires keys by its system clock, which was probably set together with this one.
            if (WasSetSince(_lastStep))
            {
                _lastStep = (system.GetTimestamp(), system.GetUtcNow());
                clock.Reset();
            }
        }
        else if (node.Role == RaftRole.Leader && clock.GetUtcNow().Year < FirstYearOfTtls && Offset > TimeSpan.Zero)
        {
            clock.Reset();
        }
        else if (membership.IsAlone && !MayHaveTtls) // A peer may have a TTL in flight.
        {
            clock.ResetIfUnused(2 * requestTimeout); // A write may wait for a quota, and then for its turn.
        }
    }

    /// <summary>Ignores small changes, so that a key's <c>expiration</c> stays the same from one read to the next.</summary>
    private void Publish(TimeSpan offset)
    {
        var change = (offset - _published).Duration();
        if (change < Tolerance)
        {
            return;
        }

        _published = offset.Duration() < Tolerance ? TimeSpan.Zero : offset;

        // A clock that only differs from the peers' may be the wrong one, so such a member responds as they do.
        clock.OffsetNs = membership.IsAlone || WasSetSince(_start) ? _published.Ticks * TimeSpan.NanosecondsPerTick : 0;
        if (change > 2 * Tolerance && _published != TimeSpan.Zero) // Slewing is no news.
        {
            MemberLog.ClockDiffers(logger, (long)Math.Round(offset.TotalSeconds));
        }
    }

    private bool WasSetSince((long Timestamp, DateTimeOffset Time) reading) =>
        (system.GetUtcNow() - reading.Time - system.GetElapsedTime(reading.Timestamp)).Duration() >= Tolerance;

    private void Save()
    {
        if (_saved == _published || (_failedAt is { } at && system.GetElapsedTime(at) < RetryInterval))
        {
            return;
        }

        try
        {
            // A second of slewing is not worth a sync on this thread.
            var isStep = (_published - _saved).Duration() > 2 * Tolerance;
            markers.SetClockOffset(_published, clock.GetUtcNow().ToUnixTimeSeconds(), needsSync: isStep);
            _saved = _published;
        }
        catch (IOException)
        {
            _failedAt = system.GetTimestamp(); // The log's own writes report a failing disk.
        }
    }
}
