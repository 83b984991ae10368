using Netcd.Client.V3;
using Netcd.Ctl.Tools.Batches;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Undo.Keys;

/// <summary>Finds the leases of the keys that an undo puts back.</summary>
/// <param name="client">The cluster.</param>
/// <param name="source">It is at the point in time.</param>
/// <param name="renewer">Grants the new leases.</param>
internal sealed class UndoLeases(NetcdV3Client client, PastSource source, LeaseRenewer renewer)
{
    private readonly Dictionary<long, long> _chosen = [];
    private readonly Dictionary<long, long> _grantedTtls = [];
    private readonly HashSet<long> _ended = [];

    /// <summary>Whether a key can get its lease, or a new one with the same TTL.</summary>
    public async Task<bool> IsKnownAsync(long lease) => lease == 0 || await ReadGrantedTtlAsync(lease) > 0 || TtlOf(lease) > 0;

    /// <summary>A lease that has ended would be replaced, so another one with its TTL is as good.</summary>
    public async Task<bool> IsAsWantedAsync(long present, long wanted) => present == wanted
        || (present != 0 && wanted != 0 && await ReadGrantedTtlAsync(wanted) == 0 && await ReadGrantedTtlAsync(present) == TtlOf(wanted));

    /// <summary>Whether a key now belongs to a live lease other than the one it had, as a leader key does after a failover.</summary>
    public async Task<bool> IsHeldByOtherAsync(long present, long wanted) =>
        present != 0 && present != wanted && await ReadGrantedTtlAsync(present) > 0;

    /// <summary>Returns the lease itself if it lives. Otherwise a new one with its TTL, so that the key still expires.</summary>
    public async Task<long> FindAsync(long lease)
    {
        if (lease != 0 && !_chosen.ContainsKey(lease))
        {
            _chosen[lease] = await ReadGrantedTtlAsync(lease) > 0 ? lease : await renewer.GrantAsync(TtlOf(lease));
        }

        return _chosen.GetValueOrDefault(lease);
    }

    /// <summary>Makes <see cref="FindAsync"/> replace a lease that has ended since it was chosen.</summary>
    public async Task RecheckAsync(long lease)
    {
        if (_chosen.TryGetValue(lease, out var chosen) && (await client.Leases.TimeToLiveAsync(new() { ID = chosen })).TTL <= 0)
        {
            _chosen.Remove(lease);
            _ended.Add(lease);
        }
    }

    private long TtlOf(long lease) => source.TtlOf(lease) ?? _grantedTtls.GetValueOrDefault(lease);

    /// <summary>Returns 0 for a lease that has ended.</summary>
    private async Task<long> ReadGrantedTtlAsync(long lease)
    {
        if (!_grantedTtls.TryGetValue(lease, out var ttl))
        {
            var found = await client.Leases.TimeToLiveAsync(new() { ID = lease });
            _grantedTtls[lease] = ttl = found.TTL > 0 ? found.GrantedTTL : 0;
        }

        return _ended.Contains(lease) ? 0 : ttl;
    }
}
