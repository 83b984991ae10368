using System.Text;
using Netcd.Client.Connections;
using Netcd.Client.Watching;

namespace Netcd.Client.Keys;

/// <summary>Reads, writes and watches keys.</summary>
/// <remarks>
/// Thread-safe. A key is a path such as <c>/app/colour</c>; the leading slash is optional. All methods throw
/// <see cref="NetcdException"/> if a member rejects the request, and <see cref="ClusterUnavailableException"/> if no member responds.
/// </remarks>
public sealed class KeysClient
{
    /// <summary>Beside the directory's name, the listing of an empty directory is far shorter.</summary>
    private const int EmptyListingBytesMax = 1024;

    private readonly ClusterConnection _cluster;
    private readonly NetcdClientOptions _options;

    internal KeysClient(ClusterConnection cluster, NetcdClientOptions options)
    {
        _cluster = cluster;
        _options = options;
    }

    /// <summary>Reads a key or a directory.</summary>
    public Task<KeyAnswer> GetAsync(string key, CancellationToken cancellationToken = default) =>
        GetAsync(key, new ReadOptions(), cancellationToken);

    /// <summary>Reads a key or a directory.</summary>
    public Task<KeyAnswer> GetAsync(string key, ReadOptions options, CancellationToken cancellationToken = default)
    {
        var query = new FormBuilder()
            .AddIfTrue("recursive", options.Recursive)
            .AddIfTrue("sorted", options.Sorted)
            .AddIfTrue("quorum", options.Quorum);
        var request = new ClusterRequest(HttpMethod.Get, TargetOf(key) + query.ToQuery()) { IsLocalRead = !options.Quorum };
        return SendAsync(request, cancellationToken);
    }

    /// <summary>Gets the value of a key, or null if the key does not exist.</summary>
    public async Task<string?> FindValueAsync(string key, CancellationToken cancellationToken = default)
    {
        try
        {
            return (await GetAsync(key, cancellationToken).ConfigureAwait(false)).Node.Value;
        }
        catch (NetcdException refusal) when (refusal.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            return null;
        }
    }

    /// <summary>Returns whether a path is a key, or a directory that lists anything. It downloads no long listing or value.</summary>
    public async Task<bool> HasKeysAsync(string path, CancellationToken cancellationToken = default)
    {
        var head = await HeadAsync("").ConfigureAwait(false);

        // A member omits the length of a long response. A proxy may omit all lengths, also that of the short error for a bad option.
        if (head is { IsSuccess: true, HasStoreIndex: true } && (head.ContentLength is { } length
            ? length > EmptyListingBytesMax + (2 * TargetOf(path).Length)
            : TargetOf(path).Length < EmptyListingBytesMax / 2 && (await HeadAsync("?sorted=x").ConfigureAwait(false)).ContentLength > 0))
        {
            return true;
        }

        try
        {
            return (await GetAsync(path, cancellationToken).ConfigureAwait(false)).Node is { IsDirectory: false } or { Nodes.Count: > 0 };
        }
        catch (NetcdException refusal) when (refusal.ErrorCode is NetcdErrorCode.KeyNotFound or NetcdErrorCode.NotADirectory)
        {
            return false;
        }

        Task<ClusterResponse> HeadAsync(string query) =>
            _cluster.SendAsync(new ClusterRequest(HttpMethod.Head, TargetOf(path) + query) { IsLocalRead = true }, cancellationToken);
    }

    /// <summary>Creates a key or replaces its value.</summary>
    public Task<KeyAnswer> SetAsync(string key, string value, CancellationToken cancellationToken = default) =>
        SetAsync(key, value, new WriteOptions(), cancellationToken);

    /// <summary>Writes a key with a condition or a TTL.</summary>
    public Task<KeyAnswer> SetAsync(
        string key, string value, WriteOptions options, CancellationToken cancellationToken = default) =>
        PutAsync(key, new FormBuilder().Add("value", value), options, cancellationToken);

    /// <summary>Writes arbitrary bytes. Because responses are JSON, members return invalid UTF-8 as U+FFFD.</summary>
    public Task<KeyAnswer> SetAsync(
        string key, ReadOnlyMemory<byte> value, WriteOptions options, CancellationToken cancellationToken = default) =>
        PutAsync(key, new FormBuilder().Add("value", value.Span), options, cancellationToken);

    /// <summary>Creates a directory. Missing parent directories are created automatically, as they are when a key is written.</summary>
    public Task<KeyAnswer> SetDirectoryAsync(
        string key, WriteOptions options, CancellationToken cancellationToken = default) =>
        PutAsync(key, new FormBuilder().AddIfTrue("dir", value: true), options, cancellationToken);

    /// <summary>Resets a key's TTL without changing its value or notifying watchers.</summary>
    /// <param name="key">The key, which must exist.</param>
    /// <param name="timeToLive">The new TTL, rounded up to seconds.</param>
    /// <param name="options">The conditions; <see cref="WriteOptions.TimeToLive"/> is ignored.</param>
    /// <param name="cancellationToken">Cancels the wait. The change may still be applied.</param>
    public Task<KeyAnswer> RefreshAsync(
        string key, TimeSpan timeToLive, WriteOptions options, CancellationToken cancellationToken = default) =>
        PutAsync(
            key,
            new FormBuilder().AddIfTrue("refresh", value: true),
            options with { TimeToLive = timeToLive, PreviousExists = true },
            cancellationToken);

    /// <summary>Creates an in-order key in a directory. Its name is greater than those of all earlier in-order keys.</summary>
    public Task<KeyAnswer> CreateInOrderAsync(
        string directory, string value, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default) =>
        CreateInOrderAsync(directory, Encoding.UTF8.GetBytes(value), timeToLive, cancellationToken);

    /// <summary>Creates an in-order key in a directory, with a value of arbitrary bytes.</summary>
    public Task<KeyAnswer> CreateInOrderAsync(
        string directory, ReadOnlyMemory<byte> value, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default) =>
        SendAsync(InOrderRequest(directory, value.Span, timeToLive), cancellationToken);

    /// <summary>Deletes a key.</summary>
    public Task<KeyAnswer> DeleteAsync(string key, CancellationToken cancellationToken = default) =>
        DeleteAsync(key, new DeleteOptions(), cancellationToken);

    /// <summary>Deletes a key with a condition, or deletes a directory.</summary>
    public Task<KeyAnswer> DeleteAsync(string key, DeleteOptions options, CancellationToken cancellationToken = default)
    {
        var query = new FormBuilder()
            .AddIfTrue("dir", options.Directory)
            .AddIfTrue("recursive", options.Recursive)
            .Add("prevValue", options.PreviousValue)
            .Add("prevIndex", options.PreviousIndex);
        var request = new ClusterRequest(HttpMethod.Delete, TargetOf(key) + query.ToQuery());
        return SendAsync(request with { IsHarmlessIfLate = options.IsHarmlessIfLate }, cancellationToken);
    }

    /// <summary>Yields the changes to a key until the enumeration stops. Continues across timeouts, restarts and leader changes.</summary>
    /// <remarks>
    /// Each event is delivered once and in order. If undelivered events are no longer in the cluster's history, a
    /// <see cref="KeyResync"/> with the current state of the key is delivered instead.
    /// </remarks>
    public IAsyncEnumerable<KeyChange> WatchAsync(string key, WatchOptions options, CancellationToken cancellationToken = default) =>
        new LongPollWatch(_cluster, _options, TargetOf(key), options).RunAsync(cancellationToken);

    /// <summary>Creates a waiter's key in a queue. A copy that is applied late expires by its TTL, since nobody renews it.</summary>
    internal Task<KeyAnswer> EnqueueAsync(string directory, string name, TimeSpan timeToLive, CancellationToken cancellationToken) =>
        SendAsync(InOrderRequest(directory, Encoding.UTF8.GetBytes(name), timeToLive) with { IsHarmlessIfLate = true }, cancellationToken);

    private ClusterRequest InOrderRequest(string directory, ReadOnlySpan<byte> value, TimeSpan? timeToLive) =>
        new(HttpMethod.Post, TargetOf(directory)) { Content = new FormBuilder().Add("value", value).Add("ttl", timeToLive).ToForm() };

    /// <summary>Returns the request path for a key, with all reserved URL characters escaped except the slash.</summary>
    private string TargetOf(string key) =>
        $"{_options.KeysPath}/{Uri.EscapeDataString(key.TrimStart('/')).Replace("%2F", "/", StringComparison.Ordinal)}";

    private Task<KeyAnswer> PutAsync(string key, FormBuilder form, WriteOptions options, CancellationToken cancellationToken) =>
        SendAsync(
            new ClusterRequest(HttpMethod.Put, TargetOf(key))
            {
                Content = form.Add("ttl", options.TimeToLive)
                    .Add("prevExist", options.PreviousExists)
                    .Add("prevValue", options.PreviousValue)
                    .Add("prevIndex", options.PreviousIndex)
                    .ToForm(),
                IsHarmlessIfLate = options.IsHarmlessIfLate,
            },
            cancellationToken);

    private async Task<KeyAnswer> SendAsync(ClusterRequest request, CancellationToken cancellationToken)
    {
        var response = await _cluster.SendAsync(request, cancellationToken).ConfigureAwait(false);
        ResponseErrors.ThrowIfError(response, request);
        return KeyAnswer.Of(response);
    }
}
