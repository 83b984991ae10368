using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Tools.Subtrees;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>The leases that stand for v2 TTLs. Keys that expire in the same second share one. Not thread-safe.</summary>
internal sealed class SharedLeases(NetcdV3Client client, Func<TimeSpan> now)
{
    /// <summary>How much longer than its v2 key a lease lasts. A refresh of the key must be noticed within this time.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private const int Readers = 16;

    private static readonly TimeSpan Rounding = TimeSpan.FromSeconds(2.5); // Both APIs count whole seconds.

    private readonly Dictionary<long, TimeSpan> _deadlines = [];
    private readonly Dictionary<long, long> _grantedBySecond = [];
    private readonly Dictionary<long, (long Second, int Keys)> _granted = [];

    /// <summary>Reads the remaining TTL of leases that an earlier run granted.</summary>
    public async Task ReadAsync(IEnumerable<long> ids, CancellationToken cancellationToken)
    {
        foreach (var chunk in ids.Where(id => id != 0).Distinct().Chunk(Readers))
        {
            var leases = await Task.WhenAll(chunk.Select(id =>
                client.Leases.TimeToLiveAsync(new LeaseTimeToLiveRequest { ID = id }, cancellationToken)));
            foreach (var (id, lease) in chunk.Zip(leases))
            {
                _deadlines[id] = now() + TimeSpan.FromSeconds(lease.TTL);
            }
        }
    }

    /// <summary>Returns whether a lease ends when it should for a key with this expiry.</summary>
    public bool Fits(long id, TimeSpan? expiry) => expiry is null
        ? id == 0
        : _deadlines.TryGetValue(id, out var deadline) && (deadline - expiry.Value - Grace).Duration() <= Rounding;

    /// <summary>Returns whether the keys of a lease may have expired by now.</summary>
    public bool MayHaveExpired(long id) => id != 0 && (!_deadlines.TryGetValue(id, out var deadline) || deadline - now() <= Rounding);

    /// <summary>Returns a lease for one more key; 0 if the key is permanent.</summary>
    public async Task<long> AcquireAsync(TimeSpan? expiry)
    {
        if (expiry is null)
        {
            return 0;
        }

        var time = now();
        var second = (long)((expiry > time ? expiry.Value : time) + Grace).TotalSeconds;
        if (!_grantedBySecond.TryGetValue(second, out var id))
        {
            var ttl = Math.Min(second - (long)time.TotalSeconds, V3Subtree.TtlSecondsMax);
            id = (await client.Leases.GrantAsync(new LeaseGrantRequest { TTL = ttl })).ID;
            (_grantedBySecond[second], _granted[id], _deadlines[id]) = (id, (second, 0), TimeSpan.FromSeconds(second));
        }

        _granted[id] = (second, _granted[id].Keys + 1);
        return id;
    }

    /// <summary>Notes that a key has left a lease. Revokes an empty one, or rewriting a key with a long TTL would pile them up.</summary>
    public async Task ReleaseAsync(long id)
    {
        if (!_granted.TryGetValue(id, out var lease))
        {
            return;
        }

        if (lease.Keys > 1)
        {
            _granted[id] = (lease.Second, lease.Keys - 1);
            return;
        }

        _granted.Remove(id);
        _deadlines.Remove(id);
        _grantedBySecond.Remove(lease.Second);
        try
        {
            await client.Leases.RevokeAsync(new LeaseRevokeRequest { ID = id });
        }
        catch (NetcdV3Exception gone) when (gone.Message == V3Errors.LeaseNotFound)
        {
            // It has expired.
        }
    }
}
