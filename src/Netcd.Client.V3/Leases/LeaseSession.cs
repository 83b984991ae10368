using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Leases;

/// <summary>A lease that is renewed in the background until it is disposed or lost.</summary>
public sealed class LeaseSession : IAsyncDisposable
{
    private static readonly TimeSpan RevokeTimeout = TimeSpan.FromSeconds(10);

    private readonly V3LeasesClient _leases;
    private readonly CancellationTokenSource _lost = new();
    private readonly Task _renewing;
    private int _isDisposed;

    internal LeaseSession(V3LeasesClient leases, long id, Func<CancellationToken, IAsyncEnumerable<LeaseKeepAliveResponse>> renew)
    {
        _leases = leases;
        Id = id;
        Lost = _lost.Token;
        _renewing = RenewAsync(renew(Lost));
    }

    /// <summary>The ID of the lease.</summary>
    public long Id { get; }

    /// <summary>Canceled when the lease is gone or may have expired, and when the session is disposed.</summary>
    public CancellationToken Lost { get; }

    /// <summary>Stops the renewals and revokes the lease. If that fails, the lease expires after its TTL.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1 || Lost.IsCancellationRequested)
        {
            return;
        }

        await _lost.CancelAsync().ConfigureAwait(false);
        await _renewing.ConfigureAwait(false);
        using var timeout = new CancellationTokenSource(RevokeTimeout);
        try
        {
            await _leases.RevokeAsync(new LeaseRevokeRequest { ID = Id }, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is NetcdV3Exception or OperationCanceledException or ObjectDisposedException)
        {
        }
    }

    private async Task RenewAsync(IAsyncEnumerable<LeaseKeepAliveResponse> renewals)
    {
        try
        {
            await foreach (var _ in renewals.ConfigureAwait(false))
            {
            }
        }
        catch (Exception failure) when (failure is NetcdV3Exception or OperationCanceledException or ObjectDisposedException)
        {
            // Lost reports it.
        }
        finally
        {
            _ = _lost.CancelAsync(); // Not awaited: a callback may wait for DisposeAsync.
        }
    }
}
