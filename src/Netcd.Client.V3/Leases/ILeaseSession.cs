namespace Netcd.Client.V3.Leases;

/// <summary>A lease that is renewed in the background until it is lost. Disposing it revokes the lease, which deletes its keys.</summary>
public interface ILeaseSession : IAsyncDisposable
{
    /// <summary>The ID of the lease, to attach keys to.</summary>
    long Id { get; }

    /// <summary>
    /// Canceled before the lease can have expired: at 90% of the TTL since the last acknowledged renewal was sent. Also canceled when a
    /// renewal finds the lease revoked, and on disposal.
    /// </summary>
    CancellationToken Lost { get; }

    /// <summary>Whether the session is not lost. It reads the clocks, so it is correct right after a pause of the process.</summary>
    bool IsAlive { get; }
}
