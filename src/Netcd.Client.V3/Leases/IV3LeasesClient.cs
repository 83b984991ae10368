using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Leases;

/// <summary>Grants, renews and revokes leases.</summary>
public interface IV3LeasesClient
{
    /// <summary>Creates a lease.</summary>
    Task<LeaseGrantResponse> GrantAsync(LeaseGrantRequest request, CancellationToken cancellationToken = default);

    /// <summary>Revokes a lease, which deletes its keys.</summary>
    Task<LeaseRevokeResponse> RevokeAsync(LeaseRevokeRequest request, CancellationToken cancellationToken = default);

    /// <summary>Returns the remaining TTL of a lease; -1 if it does not exist.</summary>
    Task<LeaseTimeToLiveResponse> TimeToLiveAsync(LeaseTimeToLiveRequest request, CancellationToken cancellationToken = default);

    /// <summary>Lists the leases.</summary>
    Task<LeaseLeasesResponse> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>Renews a lease once.</summary>
    /// <exception cref="NetcdV3Exception">The lease does not exist, or the request failed.</exception>
    Task<LeaseKeepAliveResponse> KeepAliveOnceAsync(long id, CancellationToken cancellationToken = default);

    /// <summary>Renews a lease now and after each third of its TTL, for as long as the caller enumerates.</summary>
    /// <returns>Each renewal. The sequence completes when the lease is gone, or when it may have expired without a renewal.</returns>
    IAsyncEnumerable<LeaseKeepAliveResponse> KeepAliveAsync(long id, CancellationToken cancellationToken = default);
}
