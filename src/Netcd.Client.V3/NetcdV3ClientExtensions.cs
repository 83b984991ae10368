using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Namespaces;
using Netcd.Client.V3.Transactions;
using Netcd.Client.V3.Updates;

namespace Netcd.Client.V3;

/// <summary>Namespaces, text, JSON and read-modify-write. They use only <see cref="INetcdV3Client"/>, so a mock has them too.</summary>
public static class NetcdV3ClientExtensions
{
    /// <summary>Returns a view of the client in which each key, lock and election lies under a prefix, such as <c>/shop/</c>.</summary>
    /// <remarks>Results lack the prefix, and no range reaches beyond it. The view shares the client's connections.</remarks>
    public static INetcdV3Client WithNamespace(this INetcdV3Client client, string prefix)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(prefix);
        return new NamespacedClient(client, new KeyNamespace(prefix));
    }

    /// <summary>Reads a value as UTF-8 text.</summary>
    /// <returns>Null if the key does not exist.</returns>
    public static async Task<string?> GetStringAsync(
        this INetcdV3Client client, V3Bytes key, CancellationToken cancellationToken = default) =>
        (await client.GetAsync(key, cancellationToken).ConfigureAwait(false))?.Value.ToString();

    /// <summary>Reads a value as JSON.</summary>
    /// <returns>The type's default if the key does not exist.</returns>
    /// <exception cref="JsonException">The value is not JSON of this type.</exception>
    public static async Task<T?> GetJsonAsync<T>(
        this INetcdV3Client client, V3Bytes key, JsonTypeInfo<T> typeInfo, CancellationToken cancellationToken = default) =>
        Parse(await client.GetAsync(key, cancellationToken).ConfigureAwait(false), typeInfo);

    /// <summary>Writes a value as JSON, and attaches the key to a lease unless <paramref name="leaseId"/> is zero.</summary>
    /// <returns>The revision of the write.</returns>
    public static Task<long> PutJsonAsync<T>(
        this INetcdV3Client client,
        V3Bytes key,
        T value,
        JsonTypeInfo<T> typeInfo,
        long leaseId = 0,
        CancellationToken cancellationToken = default) =>
        client.PutAsync(key, V3Bytes.FromJson(value, typeInfo), leaseId, cancellationToken);

    /// <summary>Writes a value as JSON, and treats the number as a lease ID.</summary>
    [Obsolete(CompilerWarnings.NoTtl, DiagnosticId = CompilerWarnings.NoTtlId), EditorBrowsable(EditorBrowsableState.Never)]
    public static Task<long> PutJsonAsync<T>(
        this INetcdV3Client client,
        V3Bytes key,
        T value,
        JsonTypeInfo<T> typeInfo,
        int number,
        CancellationToken cancellationToken = default) =>
        client.PutJsonAsync(key, value, typeInfo, leaseId: number, cancellationToken);

    /// <summary>Replaces a value atomically, and keeps the key's lease. One client's updates of a key take turns.</summary>
    /// <param name="client">The client.</param>
    /// <param name="key">The key.</param>
    /// <param name="update">Computes the new value from the entry, or from null. It runs again after each conflict.</param>
    /// <param name="cancellationToken">Stops the attempts.</param>
    /// <returns>The value that was written.</returns>
    /// <inheritdoc cref="UpdateManyAsync" path="/exception"/>
    public static async Task<V3Bytes> UpdateAsync(
        this INetcdV3Client client, V3Bytes key, Func<V3Entry?, V3Bytes> update, CancellationToken cancellationToken = default)
    {
        var value = default(V3Bytes);
        await ReadModifyWrite.RunAsync(
            client, [key], contended: [key], entries => [V3Operation.Put(key, value = update(entries[0]), entries[0]?.LeaseId ?? 0)],
            cancellationToken).ConfigureAwait(false);
        return value;
    }

    /// <summary>Replaces a JSON value atomically, and keeps the key's lease.</summary>
    /// <param name="client">The client.</param>
    /// <param name="key">The key.</param>
    /// <param name="typeInfo">The JSON contract of the value.</param>
    /// <param name="update">Computes the new value from the old one, or from the type's default. It runs again after each conflict.</param>
    /// <param name="cancellationToken">Stops the attempts.</param>
    /// <returns>The value that was written.</returns>
    /// <inheritdoc cref="UpdateManyAsync" path="/exception"/>
    public static async Task<T> UpdateJsonAsync<T>(
        this INetcdV3Client client,
        V3Bytes key,
        JsonTypeInfo<T> typeInfo,
        Func<T?, T> update,
        CancellationToken cancellationToken = default)
    {
        var value = default(T);
        await client.UpdateAsync(key, entry => V3Bytes.FromJson(value = update(Parse(entry, typeInfo)), typeInfo), cancellationToken)
            .ConfigureAwait(false);
        return value!;
    }

    /// <summary>Reads keys at one revision, and executes the steps computed from them if none of the keys has changed since.</summary>
    /// <param name="client">The client.</param>
    /// <param name="keys">The keys to read.</param>
    /// <param name="update">Computes the steps from the entries; a missing key is null. It runs again after each conflict.</param>
    /// <param name="cancellationToken">Stops the attempts.</param>
    /// <returns>The result of the transaction that succeeded.</returns>
    /// <exception cref="NetcdV3Exception">
    /// A request failed. An update that may have been applied is not repeated. If the caller repeats it, it may be applied twice, unless
    /// it also writes a request ID and checks for that ID.
    /// </exception>
    public static async Task<V3TransactionResult> UpdateManyAsync(
        this INetcdV3Client client,
        IReadOnlyList<V3Bytes> keys,
        Func<IReadOnlyList<V3Entry?>, IEnumerable<V3Operation>> update,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(update);
        return await ReadModifyWrite.RunAsync(client, keys, contended: [], update, cancellationToken).ConfigureAwait(false);
    }

    private static T? Parse<T>(V3Entry? entry, JsonTypeInfo<T> typeInfo)
    {
        try
        {
            return entry is null ? default : entry.Value.ParseJson(typeInfo);
        }
        catch (JsonException failure)
        {
            throw new JsonException($"The value of {entry?.Key} is not JSON of {typeof(T).Name}: {failure.Message}", failure);
        }
    }
}
