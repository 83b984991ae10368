namespace Netcd.Client.V3.Leases;

/// <summary>The leases of puts with a TTL. Puts that expire at about the same time share one. Thread-safe.</summary>
/// <remarks>With a lease for each put, a key that is written every second with a TTL of a day would leave 86,400 leases.</remarks>
internal sealed class TtlLeases(V3LeasesClient leases, TimeProvider time)
{
    /// <summary>With authentication, a member checks each key of a lease at each put that names it.</summary>
    private const int PutsPerLeaseMax = 1000;

    private const int LeasesMax = 64;
    private const int SlackSecondsMax = 60;

    private readonly List<SharedLease> _recent = [];

    /// <summary>Returns a lease that outlives the TTL by at most 5%, and by at most a minute. The TTL is rounded up to seconds.</summary>
    public async Task<long> TakeAsync(TimeSpan ttl, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ttl, TimeSpan.Zero);
        var seconds = Math.Ceiling(ttl.TotalSeconds);
        var (least, most) = (TimeSpan.FromSeconds(seconds), TimeSpan.FromSeconds(seconds + Math.Min((long)seconds / 20, SlackSecondsMax)));
        lock (_recent)
        {
            if (_recent.FindLast(lease => lease.Puts < PutsPerLeaseMax && Fits(lease.Grant)) is { } shared)
            {
                shared.Puts++;
                return shared.Grant.Response.ID;
            }
        }

        var grant = await leases.GrantAsync(most, cancellationToken).ConfigureAwait(false);
        if (most > least)
        {
            lock (_recent)
            {
                _recent.Add(new SharedLease(grant));
                _recent.RemoveRange(0, Math.Max(_recent.Count - LeasesMax, 0));
            }
        }

        return grant.Response.ID;

        bool Fits(LeaseRenewal grant) =>
            TimeSpan.FromSeconds(grant.Response.TTL) - grant.SentAt.Elapsed(time) is var left && left >= least && left <= most;
    }

    /// <summary>Forgets all leases, after one was found revoked. A restore of the cluster loses them all.</summary>
    public void Clear()
    {
        lock (_recent)
        {
            _recent.Clear();
        }
    }

    private sealed class SharedLease(LeaseRenewal grant)
    {
        public LeaseRenewal Grant => grant;

        public int Puts { get; set; } = 1;
    }
}
