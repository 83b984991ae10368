using Netcd.Mvcc.Leases;

namespace Netcd.Simulation.Checks.V3;

/// <summary>A lease lasts for as long as a client was told, unless a client ends it.</summary>
internal sealed class LeaseChecks
{
    private readonly Dictionary<long, Known> _leases = [];
    private readonly Dictionary<int, HashSet<long>> _seen = []; // By host.

    /// <summary>Leases that clients may use: those that were granted and are not known to be over.</summary>
    public List<long> Open { get; } = [];

    /// <summary>How many ended because nobody renewed them.</summary>
    public long Ended { get; private set; }

    /// <summary>A member says that a lease lasts for so long from when it was asked.</summary>
    /// <param name="lease">Which.</param>
    /// <param name="askedAt">When the client asked.</param>
    /// <param name="lasts">What it was told.</param>
    public void OnPromise(long lease, TimeSpan askedAt, TimeSpan lasts)
    {
        if (!_leases.TryGetValue(lease, out var known))
        {
            _leases.Add(lease, known = new Known());
            Open.Add(lease);
        }

        var until = askedAt + lasts - (lasts / 50); // A leader's clock may run a percent too fast, and its machine's, too.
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

    /// <summary>A client is about to end a lease.</summary>
    public void OnRevoke(long lease)
    {
        Open.Remove(lease);
        if (_leases.TryGetValue(lease, out var known))
        {
            known.IsRevoked = true;
        }
    }

    /// <summary>Until when a lease lasts at least, as clients were told so far.</summary>
    public TimeSpan Until(long lease) => _leases.GetValueOrDefault(lease)?.Until ?? TimeSpan.Zero;

    /// <summary>A request for a lease came to nothing, for there is none.</summary>
    public void OnMissing(long lease, TimeSpan now) => OnEnd(lease, now);

    /// <summary>A member does not renew a lease, for its time is over. It may come back if no leader gets to ending it.</summary>
    /// <param name="lease">Which.</param>
    /// <param name="until">Until when it was to last when a client asked.</param>
    /// <param name="now">When it was told.</param>
    public void OnGone(long lease, TimeSpan until, TimeSpan now)
    {
        if (now < until && _leases.GetValueOrDefault(lease) is not { IsRevoked: true })
        {
            throw new SimulationFailedException(
                Rule.LeasesLast, $"lease {lease} was said to be over at {now.TotalSeconds:F3} s and was to last until {until.TotalSeconds:F3} s at least");
        }
    }

    public void OnStart(int host) => _seen.Remove(host);

    /// <summary>Looks which leases a member has.</summary>
    public void Look(int host, LeaseBook leases, TimeSpan now)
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
        Open.Remove(lease);
        if (!_leases.TryGetValue(lease, out var known))
        {
            _leases.Add(lease, known = new Known()); // The client that asked for it has no answer yet.
        }

        if (known.EndedAt is null)
        {
            known.EndedAt = now;
            Ended += known.IsRevoked ? 0 : 1;
            Check(lease, known);
        }
    }

    private static void Check(long lease, Known known)
    {
        if (!known.IsRevoked && known.EndedAt < known.Until)
        {
            throw new SimulationFailedException(
                Rule.LeasesLast,
                $"lease {lease} ended at {known.EndedAt.Value.TotalSeconds:F3} s and was to last until {known.Until.TotalSeconds:F3} s at least");
        }

        if (!known.IsRevoked && known.EndedAt < known.RenewedUntil)
        {
            throw new SimulationFailedException(
                Rule.RenewalsCountOnArrival,
                $"lease {lease} expired at {known.EndedAt.Value.TotalSeconds:F3} s, though the leader had received a renewal "
                + $"until {known.RenewedUntil.TotalSeconds:F3} s");
        }
    }

    private sealed class Known
    {
        public TimeSpan Until { get; set; }

        public TimeSpan RenewedUntil { get; set; }

        public TimeSpan? EndedAt { get; set; }

        public bool IsRevoked { get; set; }
    }
}
