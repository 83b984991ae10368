using System.ComponentModel;
using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Leases;
using Netcd.Client.V3.Transactions;
using Netcd.Client.V3.Watching;

namespace Netcd.Client.V3;

/// <summary>What an application does with a cluster. <see cref="NetcdV3ClientExtensions"/> adds JSON and read-modify-write.</summary>
/// <remarks>
/// A failed request throws <see cref="NetcdV3Exception"/>. A canceled one throws <see cref="OperationCanceledException"/>, and may
/// still be applied.
/// </remarks>
public interface INetcdV3Client
{
    /// <summary>Reads a key linearizably.</summary>
    /// <returns>Null if the key does not exist.</returns>
    Task<V3Entry?> GetAsync(V3Bytes key, CancellationToken cancellationToken = default);

    /// <summary>Reads a whole range into memory, with the revision to watch from.</summary>
    Task<V3Listing> ListAsync(V3KeyRange range, V3RangeOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Enumerates a range in key order. It is fetched in pages, which all show the revision of the first.</summary>
    /// <exception cref="NetcdV3Exception">That revision was compacted before the last page, or a request failed.</exception>
    IAsyncEnumerable<V3Entry> RangeAsync(V3KeyRange range, V3RangeOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Writes a key, and attaches it to a lease unless <paramref name="leaseId"/> is zero.</summary>
    /// <returns>The revision of the write.</returns>
    Task<long> PutAsync(V3Bytes key, V3Bytes value, long leaseId = 0, CancellationToken cancellationToken = default);

    /// <summary>Writes a key that is deleted after a TTL, unless it is written again. The TTL is rounded up to seconds.</summary>
    /// <remarks>
    /// Keys that expire at about the same time share a lease, so a key may live 5% longer, and at most a minute longer. Do not revoke or
    /// renew that lease.
    /// </remarks>
    /// <returns>The revision of the write.</returns>
    Task<long> PutWithTtlAsync(V3Bytes key, V3Bytes value, TimeSpan ttl, CancellationToken cancellationToken = default);

    /// <summary>Deletes a key or a range.</summary>
    /// <returns>The number of keys deleted.</returns>
    Task<long> DeleteAsync(V3KeyRange range, CancellationToken cancellationToken = default);

    /// <summary>Executes a transaction.</summary>
    Task<V3TransactionResult> CommitAsync(V3Transaction transaction, CancellationToken cancellationToken = default);

    /// <summary>Reports each change of a key or a range once and in order, through any outage, until canceled.</summary>
    /// <returns>An empty batch as soon as the watch is established, then the changes.</returns>
    /// <exception cref="WatchCanceledException">
    /// Changes were compacted before they were delivered, the cluster was restored, or the watch was refused.
    /// </exception>
    IAsyncEnumerable<V3WatchBatch> WatchAsync(
        V3KeyRange range, V3WatchOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Grants a lease that nobody renews. Its keys are deleted after the TTL, which is rounded up to seconds.</summary>
    /// <returns>The lease ID.</returns>
    Task<long> GrantLeaseAsync(TimeSpan ttl, CancellationToken cancellationToken = default);

    /// <summary>Grants a lease and renews it in the background. The TTL is rounded up to seconds.</summary>
    Task<ILeaseSession> OpenSessionAsync(TimeSpan ttl, CancellationToken cancellationToken = default);

    /// <summary>Waits for a lock. Contenders get it in the order of their arrival. It is not reentrant.</summary>
    /// <exception cref="SessionLostException">The contender's session was lost while it waited.</exception>
    Task<IV3Lock> LockAsync(string name, V3LockOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Acquires a lock if it is free.</summary>
    /// <returns>Null if another contender holds it.</returns>
    Task<IV3Lock?> TryLockAsync(string name, V3LockOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Waits until this process leads an election. Observers then see <paramref name="value"/>.</summary>
    /// <exception cref="SessionLostException">The candidate's session was lost while it waited.</exception>
    Task<IV3Leadership> CampaignAsync(
        string name, V3Bytes value, V3LockOptions? options = null, CancellationToken cancellationToken = default);

    /// <summary>Returns the leader of an election; null if there is none.</summary>
    Task<V3Leader?> GetLeaderAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Reports the leader now and after each change, until canceled; null for none. It may skip a brief leader.</summary>
    IAsyncEnumerable<V3Leader?> ObserveLeaderAsync(string name, CancellationToken cancellationToken = default);

    // The compiler would not choose extension methods over the methods above. These are sealed, so a mock does not intercept them.

    /// <summary>Reads one key as a range.</summary>
    [Obsolete(CompilerWarnings.OneKey, DiagnosticId = CompilerWarnings.OneKeyId), EditorBrowsable(EditorBrowsableState.Never)]
    sealed Task<V3Listing> ListAsync(string range, V3RangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ListAsync(V3KeyRange.Of(range), options, cancellationToken);

    /// <summary>Enumerates one key as a range.</summary>
    [Obsolete(CompilerWarnings.OneKey, DiagnosticId = CompilerWarnings.OneKeyId), EditorBrowsable(EditorBrowsableState.Never)]
    sealed IAsyncEnumerable<V3Entry> RangeAsync(
        string range, V3RangeOptions? options = null, CancellationToken cancellationToken = default) =>
        RangeAsync(V3KeyRange.Of(range), options, cancellationToken);

    /// <summary>Writes a key, and treats the number as a lease ID.</summary>
    [Obsolete(CompilerWarnings.NoTtl, DiagnosticId = CompilerWarnings.NoTtlId), EditorBrowsable(EditorBrowsableState.Never)]
    sealed Task<long> PutAsync(V3Bytes key, V3Bytes value, int number, CancellationToken cancellationToken = default) =>
        PutAsync(key, value, leaseId: number, cancellationToken);
}
