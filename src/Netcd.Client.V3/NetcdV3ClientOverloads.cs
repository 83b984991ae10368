using System.ComponentModel;
using System.Text.Json.Serialization.Metadata;
using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Watching;

namespace Netcd.Client.V3;

/// <summary>Overloads that take a cancellation token without the optional argument before it.</summary>
public static class NetcdV3ClientOverloads
{
    /// <summary>Writes a key without a lease.</summary>
    /// <returns>The revision of the write.</returns>
    public static Task<long> PutAsync(this INetcdV3Client client, V3Bytes key, V3Bytes value, CancellationToken cancellationToken) =>
        client.PutAsync(key, value, leaseId: 0, cancellationToken);

    /// <summary>Writes a value as JSON, without a lease.</summary>
    /// <returns>The revision of the write.</returns>
    public static Task<long> PutJsonAsync<T>(
        this INetcdV3Client client, V3Bytes key, T value, JsonTypeInfo<T> typeInfo, CancellationToken cancellationToken) =>
        client.PutJsonAsync(key, value, typeInfo, leaseId: 0, cancellationToken);

    /// <inheritdoc cref="INetcdV3Client.ListAsync(V3KeyRange, V3RangeOptions, CancellationToken)"/>
    public static Task<V3Listing> ListAsync(this INetcdV3Client client, V3KeyRange range, CancellationToken cancellationToken) =>
        client.ListAsync(range, options: null, cancellationToken);

    /// <inheritdoc cref="INetcdV3Client.ListAsync(string, V3RangeOptions, CancellationToken)"/>
    [Obsolete(CompilerWarnings.OneKey, DiagnosticId = CompilerWarnings.OneKeyId), EditorBrowsable(EditorBrowsableState.Never)]
    public static Task<V3Listing> ListAsync(this INetcdV3Client client, string range, CancellationToken cancellationToken) =>
        client.ListAsync(range, options: null, cancellationToken);

    /// <inheritdoc cref="INetcdV3Client.RangeAsync(V3KeyRange, V3RangeOptions, CancellationToken)"/>
    public static IAsyncEnumerable<V3Entry> RangeAsync(this INetcdV3Client client, V3KeyRange range, CancellationToken cancellationToken) =>
        client.RangeAsync(range, options: null, cancellationToken);

    /// <inheritdoc cref="INetcdV3Client.RangeAsync(string, V3RangeOptions, CancellationToken)"/>
    [Obsolete(CompilerWarnings.OneKey, DiagnosticId = CompilerWarnings.OneKeyId), EditorBrowsable(EditorBrowsableState.Never)]
    public static IAsyncEnumerable<V3Entry> RangeAsync(this INetcdV3Client client, string range, CancellationToken cancellationToken) =>
        client.RangeAsync(range, options: null, cancellationToken);

    /// <inheritdoc cref="INetcdV3Client.WatchAsync"/>
    public static IAsyncEnumerable<V3WatchBatch> WatchAsync(
        this INetcdV3Client client, V3KeyRange range, CancellationToken cancellationToken) =>
        client.WatchAsync(range, options: null, cancellationToken);

    /// <inheritdoc cref="INetcdV3Client.LockAsync"/>
    public static Task<IV3Lock> LockAsync(this INetcdV3Client client, string name, CancellationToken cancellationToken) =>
        client.LockAsync(name, options: null, cancellationToken);

    /// <inheritdoc cref="INetcdV3Client.TryLockAsync"/>
    public static Task<IV3Lock?> TryLockAsync(this INetcdV3Client client, string name, CancellationToken cancellationToken) =>
        client.TryLockAsync(name, options: null, cancellationToken);

    /// <inheritdoc cref="INetcdV3Client.CampaignAsync"/>
    public static Task<IV3Leadership> CampaignAsync(
        this INetcdV3Client client, string name, V3Bytes value, CancellationToken cancellationToken) =>
        client.CampaignAsync(name, value, options: null, cancellationToken);
}
