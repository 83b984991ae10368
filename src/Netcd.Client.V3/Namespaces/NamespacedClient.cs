using System.Runtime.CompilerServices;
using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Leases;
using Netcd.Client.V3.Transactions;
using Netcd.Client.V3.Watching;

namespace Netcd.Client.V3.Namespaces;

/// <summary>A view of a client that reaches only the keys under a prefix.</summary>
internal sealed class NamespacedClient(INetcdV3Client inner, KeyNamespace keys) : INetcdV3Client
{
    private INetcdV3Client Inner => inner;

    private KeyNamespace Keys => keys;

    /// <summary>Returns the client below all namespaces.</summary>
    public static INetcdV3Client RootOf(INetcdV3Client client) => client is NamespacedClient view ? RootOf(view.Inner) : client;

    /// <summary>Returns a key as the client below all namespaces sees it.</summary>
    public static V3Bytes FullKeyOf(INetcdV3Client client, V3Bytes key) =>
        client is NamespacedClient view ? FullKeyOf(view.Inner, view.Keys.Add(key)) : key;

    public async Task<V3Entry?> GetAsync(V3Bytes key, CancellationToken cancellationToken = default) =>
        await inner.GetAsync(keys.Add(key), cancellationToken).ConfigureAwait(false) is { } entry ? keys.Strip(entry) : null;

    public async Task<V3Listing> ListAsync(V3KeyRange range, V3RangeOptions? options = null, CancellationToken cancellationToken = default)
    {
        var listing = await inner.ListAsync(keys.Add(range), options, cancellationToken).ConfigureAwait(false);
        return listing with { Entries = [.. listing.Entries.Select(keys.Strip)] };
    }

    public async IAsyncEnumerable<V3Entry> RangeAsync(
        V3KeyRange range, V3RangeOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var entry in inner.RangeAsync(keys.Add(range), options, cancellationToken).ConfigureAwait(false))
        {
            yield return keys.Strip(entry);
        }
    }

    public Task<long> PutAsync(V3Bytes key, V3Bytes value, long leaseId = 0, CancellationToken cancellationToken = default) =>
        inner.PutAsync(keys.Add(key), value, leaseId, cancellationToken);

    public Task<long> PutWithTtlAsync(V3Bytes key, V3Bytes value, TimeSpan ttl, CancellationToken cancellationToken = default) =>
        inner.PutWithTtlAsync(keys.Add(key), value, ttl, cancellationToken);

    public Task<long> DeleteAsync(V3KeyRange range, CancellationToken cancellationToken = default) =>
        inner.DeleteAsync(keys.Add(range), cancellationToken);

    public async Task<V3TransactionResult> CommitAsync(V3Transaction transaction, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return keys.Strip(await inner.CommitAsync(keys.Add(transaction), cancellationToken).ConfigureAwait(false));
    }

    public async IAsyncEnumerable<V3WatchBatch> WatchAsync(
        V3KeyRange range, V3WatchOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        // A member reads the empty key of a watch as the lowest key, which lies outside the namespace.
        var inside = keys.Add(range.Key.IsEmpty ? range with { Key = V3KeyRange.All.Key } : range);
        await foreach (var batch in inner.WatchAsync(inside, options, cancellationToken).ConfigureAwait(false))
        {
            yield return batch with { Changes = [.. batch.Changes.Select(keys.Strip)] };
        }
    }

    public Task<long> GrantLeaseAsync(TimeSpan ttl, CancellationToken cancellationToken = default) =>
        inner.GrantLeaseAsync(ttl, cancellationToken);

    public Task<ILeaseSession> OpenSessionAsync(TimeSpan ttl, CancellationToken cancellationToken = default) =>
        inner.OpenSessionAsync(ttl, cancellationToken);

    public async Task<IV3Lock> LockAsync(string name, V3LockOptions? options = null, CancellationToken cancellationToken = default) =>
        new NamespacedLock(await inner.LockAsync(keys.AddToName(name), options, cancellationToken).ConfigureAwait(false), keys);

    public async Task<IV3Lock?> TryLockAsync(string name, V3LockOptions? options = null, CancellationToken cancellationToken = default) =>
        await inner.TryLockAsync(keys.AddToName(name), options, cancellationToken).ConfigureAwait(false) is { } held
            ? new NamespacedLock(held, keys)
            : null;

    public async Task<IV3Leadership> CampaignAsync(
        string name, V3Bytes value, V3LockOptions? options = null, CancellationToken cancellationToken = default) =>
        new NamespacedLock(await inner.CampaignAsync(keys.AddToName(name), value, options, cancellationToken).ConfigureAwait(false), keys);

    public async Task<V3Leader?> GetLeaderAsync(string name, CancellationToken cancellationToken = default) =>
        keys.Strip(await inner.GetLeaderAsync(keys.AddToName(name), cancellationToken).ConfigureAwait(false));

    public async IAsyncEnumerable<V3Leader?> ObserveLeaderAsync(
        string name, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var leader in inner.ObserveLeaderAsync(keys.AddToName(name), cancellationToken).ConfigureAwait(false))
        {
            yield return keys.Strip(leader);
        }
    }
}
