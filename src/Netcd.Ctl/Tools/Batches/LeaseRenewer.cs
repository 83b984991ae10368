using System.Collections.Concurrent;
using Grpc.Core;
using Netcd.Client.V3;

namespace Netcd.Ctl.Tools.Batches;

/// <summary>Keeps the leases of written keys alive, until it is disposed of. Writing may take longer than a TTL.</summary>
/// <param name="client">The cluster.</param>
/// <param name="clock">Times the renewals.</param>
internal sealed class LeaseRenewer(NetcdV3Client client, TimeProvider clock) : IAsyncDisposable
{
    private const int RenewalsAtOnce = 64;

    /// <summary>A quarter of the least TTL that a server grants.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<long, (long TtlSeconds, long RenewedAt)> _leases = new();
    private readonly CancellationTokenSource _done = new();
    private volatile TaskCompletionSource _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task? _renewing;

    /// <summary>Completes when a renewal after the last <see cref="ForgetLosses"/> finds its lease gone, and so its keys.</summary>
    public Task Lost => _lost.Task;

    public static bool HasEnded(NetcdV3Exception error) => error.Status == StatusCode.NotFound;

    public void ForgetLosses() => _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool Renews(long lease) => _leases.ContainsKey(lease);

    public async Task<long> GrantAsync(long ttlSeconds)
    {
        var requestedAt = clock.GetTimestamp();
        var granted = await client.Leases.GrantAsync(new() { TTL = ttlSeconds });
        _leases[granted.ID] = (granted.TTL, requestedAt);
        _renewing ??= KeepRenewingAsync();
        return granted.ID;
    }

    /// <summary>Adds an existing lease, whose renewal is due at once.</summary>
    public void Add(long lease)
    {
        _leases.TryAdd(lease, (TtlSeconds: 0, clock.GetTimestamp()));
        _renewing ??= KeepRenewingAsync();
    }

    /// <summary>Gives each lease its whole TTL.</summary>
    public Task RenewAllAsync() => RenewAsync(usedShare: 0);

    public async ValueTask DisposeAsync()
    {
        await _done.CancelAsync();
        await (_renewing ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _done.Dispose();
    }

    private async Task KeepRenewingAsync()
    {
        while (true)
        {
            await Task.Delay(Tick, clock, _done.Token);
            await RenewAsync(usedShare: 1.0 / 3);
        }
    }

    private Task RenewAsync(double usedShare) => Parallel.ForEachAsync(
        _leases.Where(lease => clock.GetElapsedTime(lease.Value.RenewedAt).TotalSeconds >= usedShare * lease.Value.TtlSeconds),
        new ParallelOptions { MaxDegreeOfParallelism = RenewalsAtOnce, CancellationToken = _done.Token },
        async (lease, cancellationToken) =>
        {
            try
            {
                var requestedAt = clock.GetTimestamp();
                _leases[lease.Key] = ((await client.Leases.KeepAliveOnceAsync(lease.Key, cancellationToken)).TTL, requestedAt);
            }
            catch (NetcdV3Exception failure) when (HasEnded(failure) || failure.Status == StatusCode.PermissionDenied)
            {
                if (_leases.TryRemove(lease.Key, out _) && HasEnded(failure))
                {
                    _lost.TrySetResult();
                }
            }
            catch (NetcdV3Exception)
            {
                // The next tick tries again. The writes report a cluster that stays down.
            }
        });
}
