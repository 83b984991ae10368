using System.Collections.Concurrent;
using Grpc.Core;
using Netcd.Client.V3;
using Netcd.Mvcc;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>Finds the leases of the keys that an undo puts back. It renews those that it grants until it is disposed of.</summary>
/// <param name="client">The cluster.</param>
/// <param name="archived">The state of the point in time.</param>
/// <param name="clock">Times the renewals.</param>
internal sealed class UndoLeases(NetcdV3Client client, MvccReader archived, TimeProvider clock) : IAsyncDisposable
{
    private const int RenewalsAtOnce = 64;

    /// <summary>A quarter of the least TTL that a server grants.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<long, long> _chosen = [];
    private readonly Dictionary<long, long> _grantedTtls = [];
    private readonly ConcurrentDictionary<long, (TimeSpan Ttl, long RenewedAt)> _own = new();
    private readonly CancellationTokenSource _done = new();
    private Task? _renewing;

    public static bool HasEnded(NetcdV3Exception error) => error.Status == StatusCode.NotFound;

    /// <summary>A lease that has ended would be replaced, so another one with its TTL is as good.</summary>
    public async Task<bool> IsAsWantedAsync(long present, long wanted) => present == wanted
        || (present != 0 && wanted != 0 && await ReadGrantedTtlAsync(wanted) == 0 && await ReadGrantedTtlAsync(present) == TtlOf(wanted));

    /// <summary>Returns the lease itself if it lives. Otherwise a new one with its TTL, so that the key still expires.</summary>
    public async Task<long> FindAsync(long lease)
    {
        if (lease != 0 && !_chosen.ContainsKey(lease))
        {
            _chosen[lease] = await ReadGrantedTtlAsync(lease) > 0 ? lease : await GrantAsync(TtlOf(lease));
        }

        return _chosen.GetValueOrDefault(lease);
    }

    /// <summary>Makes <see cref="FindAsync"/> replace a lease that has ended since it was chosen.</summary>
    public async Task RecheckAsync(long lease)
    {
        if (_chosen.TryGetValue(lease, out var chosen) && (await client.Leases.TimeToLiveAsync(new() { ID = chosen })).TTL <= 0)
        {
            _chosen.Remove(lease);
            _grantedTtls[lease] = 0;
        }
    }

    /// <summary>Renews each lease once more, so that its keys have their whole TTL when the command ends.</summary>
    public Task FinishAsync() => RenewAsync(TimeSpan.Zero);

    public async ValueTask DisposeAsync()
    {
        await _done.CancelAsync();
        await (_renewing ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _done.Dispose();
    }

    private long TtlOf(long lease) => archived.Leases.TryFind(lease, out var old) ? old.TtlSeconds : 1;

    /// <summary>Returns 0 for a lease that has ended.</summary>
    private async Task<long> ReadGrantedTtlAsync(long lease)
    {
        if (!_grantedTtls.TryGetValue(lease, out var ttl))
        {
            var found = await client.Leases.TimeToLiveAsync(new() { ID = lease });
            _grantedTtls[lease] = ttl = found.TTL > 0 ? found.GrantedTTL : 0;
        }

        return ttl;
    }

    private async Task<long> GrantAsync(long ttlSeconds)
    {
        var requestedAt = clock.GetTimestamp();
        var granted = await client.Leases.GrantAsync(new() { TTL = ttlSeconds });
        _own[granted.ID] = (TimeSpan.FromSeconds(granted.TTL), requestedAt);
        _renewing ??= KeepRenewingAsync();
        return granted.ID;
    }

    private async Task KeepRenewingAsync()
    {
        while (true)
        {
            await Task.Delay(Tick, clock, _done.Token);
            await RenewAsync(ageMin: null);
        }
    }

    /// <param name="ageMin">The time since the last renewal that makes one due; null for a third of the TTL.</param>
    private Task RenewAsync(TimeSpan? ageMin) => Parallel.ForEachAsync(
        _own.Where(lease => clock.GetElapsedTime(lease.Value.RenewedAt) >= (ageMin ?? lease.Value.Ttl / 3)),
        new ParallelOptions { MaxDegreeOfParallelism = RenewalsAtOnce, CancellationToken = _done.Token },
        async (lease, cancellationToken) =>
        {
            try
            {
                var requestedAt = clock.GetTimestamp();
                await client.Leases.KeepAliveOnceAsync(lease.Key, cancellationToken);
                _own[lease.Key] = (lease.Value.Ttl, requestedAt);
            }
            catch (NetcdV3Exception failure) when (HasEnded(failure))
            {
                _own.TryRemove(lease.Key, out _);
            }
            catch (NetcdV3Exception)
            {
                // The next tick tries again. The writes report a cluster that stays down.
            }
        });
}
