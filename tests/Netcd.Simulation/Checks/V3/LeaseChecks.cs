using Netcd.Mvcc.Leases;

namespace Netcd.Simulation.Checks.V3;

/// <summary>Checks that a lease lasts at least for the TTL returned to a client, unless a client revokes it.</summary>
internal sealed class LeaseChecks
{
    private readonly Dictionary<long, TrackedLease> _leases = [];
    private readonly Dictionary<int, HashSet<long>> _seen = []; // By host.

    /// <summary>The leases that clients may use: granted, and not known to be expired or revoked.</summary>
    public List<long> Active { get; } = [];

    /// <summary>The number of leases that expired because no client renewed them.</summary>
    public long Expired { get; private set; }

    /// <summary>Records a grant or renewal. The TTL counts from the time of the request.</summary>
    /// <param name="lease">The lease ID.</param>
    /// <param name="requestedAt">When the client sent the request.</param>
    /// <param name="ttl">The TTL in the response.</param>
    public void OnGrantOrRenewal(long lease, TimeSpan requestedAt, TimeSpan ttl)
    {
        if (!_leases.TryGetValue(lease, out var known))
        {
            _leases.Add(lease, known = new TrackedLease());
            Active.Add(lease);
        }

        var until = requestedAt + ttl - (ttl / 50); // The leader's steady clock may run 1% fast, and so may its host's clock.
        known.Until = until > known.Until ? until : known.Until;
        Check(lease, known);
    }

    /// <summary>Records that a renewal has reached the current leader.</summary>
    public void OnRenewalAtLeader(long lease, TimeSpan now, TimeSpan ttl)
    {
        if (_leases.TryGetValue(lease, out var known) && now < known.Until)
        {
            known.RenewedUntil = now + ttl - (ttl / 50);
        }
    }

    /// <summary>Checks a response to a request that was sent after the lease's revocation had been acknowledged.</summary>
    public static void OnResponseAfterRevocation(long lease, string method, bool isAlive)
    {
        if (isAlive)
        {
            throw new SimulationFailedException(Rule.RevokedLeasesStayGone, $"{method} calls lease {lease} alive after its revocation");
        }
    }

    /// <summary>Records that a client is about to revoke a lease.</summary>
    public void OnRevoke(long lease)
    {
        Active.Remove(lease);
        if (_leases.TryGetValue(lease, out var known))
        {
            known.IsRevoked = true;
        }
    }

    /// <summary>Returns the earliest time at which a lease may expire, according to the responses so far.</summary>
    public TimeSpan EarliestExpiry(long lease) => _leases.GetValueOrDefault(lease)?.Until ?? TimeSpan.Zero;

    /// <summary>Records that a request failed because the lease was not found.</summary>
    public void OnMissing(long lease, TimeSpan now) => OnEnd(lease, now);

    /// <summary>
    /// Checks a renewal that was rejected because the lease has expired. The lease may come back if no leader manages to revoke it.
    /// </summary>
    /// <param name="lease">The lease ID.</param>
    /// <param name="until">Its earliest expiry at the time of the request.</param>
    /// <param name="now">The time of the response.</param>
    public void OnRenewalRejected(long lease, TimeSpan until, TimeSpan now)
    {
        if (now < until && _leases.GetValueOrDefault(lease) is not { IsRevoked: true })
        {
            throw new SimulationFailedException(
                Rule.LeasesLast,
                $"lease {lease} was said to be over at {now.TotalSeconds:F3} s and was to last until {until.TotalSeconds:F3} s at least");
        }
    }

    public void OnStart(int host) => _seen.Remove(host);

    /// <summary>Checks which leases have disappeared from a member.</summary>
    public void Observe(int host, LeaseTable leases, TimeSpan now)
    {
        if (!_seen.TryGetValue(host, out var seen))
        {
            _seen.Add(host, seen = []);
        }

        var present = leases.List().Select(static lease => lease.Id).ToHashSet();
        foreach (var gone in seen.Where(lease => !present.Contains(lease)).Order().ToList())
        {
            OnEnd(gone, now);
        }

        _seen[host] = present;
    }

    private void OnEnd(long lease, TimeSpan now)
    {
        Active.Remove(lease);
        if (!_leases.TryGetValue(lease, out var known))
        {
            _leases.Add(lease, known = new TrackedLease()); // The client that requested it has no response yet.
        }

        if (known.EndedAt is null)
        {
            known.EndedAt = now;
            Expired += known.IsRevoked ? 0 : 1;
            Check(lease, known);
        }
    }

    private static void Check(long lease, TrackedLease known)
    {
        if (!known.IsRevoked && known.EndedAt < known.Until)
        {
            throw new SimulationFailedException(
                Rule.LeasesLast,
                $"lease {lease} ended at {known.EndedAt.Value.TotalSeconds:F3} s and was to last until {known.Until.TotalSeconds:F3} s "
                    + $"at least");
        }

        if (!known.IsRevoked && known.EndedAt < known.RenewedUntil)
        {
            throw new SimulationFailedException(
                Rule.RenewalsCountOnArrival,
                $"lease {lease} expired at {known.EndedAt.Value.TotalSeconds:F3} s, though the leader had received a renewal "
                + $"until {known.RenewedUntil.TotalSeconds:F3} s");
        }
    }

    private sealed class TrackedLease
    {
        public TimeSpan Until { get; set; }

        public TimeSpan RenewedUntil { get; set; }

        public TimeSpan? EndedAt { get; set; }

        public bool IsRevoked { get; set; }
    }
}
