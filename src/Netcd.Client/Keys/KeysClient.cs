using System.Text;
using Netcd.Client.Connections;
using Netcd.Client.Watching;

namespace Netcd.Client.Keys;

/// <summary>Reads, writes and watches keys.</summary>
/// <remarks>
/// Thread-safe. A key is a path such as <c>/app/colour</c>; the first slash may be left out. All methods throw
/// <see cref="NetcdException"/> if a member refuses, and <see cref="ClusterUnavailableException"/> if none answers.
/// </remarks>
public sealed class KeysClient
{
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
        var query = new FormText()
            .AddIfTrue("recursive", options.Recursive)
            .AddIfTrue("sorted", options.Sorted)
            .AddIfTrue("quorum", options.Quorum);
        return AskAsync(new Question(HttpMethod.Get, TargetOf(key) + query.ToQuery()), cancellationToken);
    }

    /// <summary>The value of a key; null if there is no such key.</summary>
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

    /// <summary>Creates a key or replaces its value.</summary>
    public Task<KeyAnswer> SetAsync(string key, string value, CancellationToken cancellationToken = default) =>
        SetAsync(key, value, new WriteOptions(), cancellationToken);

    /// <summary>Writes a key under a condition, or for a time.</summary>
    public Task<KeyAnswer> SetAsync(
        string key, string value, WriteOptions options, CancellationToken cancellationToken = default) =>
        PutAsync(key, new FormText().Add("value", value), options, cancellationToken);

    /// <summary>Writes bytes of any kind. A member shows those that are no UTF-8 as U+FFFD, since its answers are JSON.</summary>
    public Task<KeyAnswer> SetAsync(
        string key, ReadOnlyMemory<byte> value, WriteOptions options, CancellationToken cancellationToken = default) =>
        PutAsync(key, new FormText().Add("value", value.Span), options, cancellationToken);

    /// <summary>Creates a directory. Those above it are created by themselves, also by writing a key.</summary>
    public Task<KeyAnswer> SetDirectoryAsync(
        string key, WriteOptions options, CancellationToken cancellationToken = default) =>
        PutAsync(key, new FormText().AddIfTrue("dir", value: true), options, cancellationToken);

    /// <summary>Gives a key more time to live, keeps its value, and wakes no watch.</summary>
    /// <param name="key">The key, which must exist.</param>
    /// <param name="timeToLive">From now on, rounded up to seconds.</param>
    /// <param name="options">Conditions; <see cref="WriteOptions.TimeToLive"/> is not looked at.</param>
    /// <param name="cancellationToken">Ends the wait; the change may still be done.</param>
    public Task<KeyAnswer> RefreshAsync(
        string key, TimeSpan timeToLive, WriteOptions options, CancellationToken cancellationToken = default) =>
        PutAsync(
            key,
            new FormText().AddIfTrue("refresh", value: true),
            options with { TimeToLive = timeToLive, PreviousExists = true },
            cancellationToken);

    /// <summary>Creates a key in a directory whose name is greater than those of all that were created so before.</summary>
    public Task<KeyAnswer> CreateInOrderAsync(
        string directory, string value, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default) =>
        CreateInOrderAsync(directory, Encoding.UTF8.GetBytes(value), timeToLive, cancellationToken);

    /// <summary>Creates the next key in order in a directory, with a value of any bytes.</summary>
    public Task<KeyAnswer> CreateInOrderAsync(
        string directory, ReadOnlyMemory<byte> value, TimeSpan? timeToLive = null, CancellationToken cancellationToken = default) =>
        AskAsync(
            new Question(HttpMethod.Post, TargetOf(directory))
            {
                Content = new FormText().Add("value", value.Span).Add("ttl", timeToLive).ToForm(),
            },
            cancellationToken);

    /// <summary>Deletes a key.</summary>
    public Task<KeyAnswer> DeleteAsync(string key, CancellationToken cancellationToken = default) =>
        DeleteAsync(key, new DeleteOptions(), cancellationToken);

    /// <summary>Deletes a key under a condition, or a directory.</summary>
    public Task<KeyAnswer> DeleteAsync(string key, DeleteOptions options, CancellationToken cancellationToken = default)
    {
        var query = new FormText()
            .AddIfTrue("dir", options.Directory)
            .AddIfTrue("recursive", options.Recursive)
            .Add("prevValue", options.PreviousValue)
            .Add("prevIndex", options.PreviousIndex);
        return AskAsync(new Question(HttpMethod.Delete, TargetOf(key) + query.ToQuery()), cancellationToken);
    }

    /// <summary>What happens to a key, until the enumeration ends: through time-outs, restarts and changes of the leader.</summary>
    /// <remarks>
    /// Each event comes once and in order. If the cluster has forgotten events that are still missing, a
    /// <see cref="KeyResync"/> comes instead, with the key as it is now.
    /// </remarks>
    public IAsyncEnumerable<KeyChange> WatchAsync(string key, WatchOptions options, CancellationToken cancellationToken = default) =>
        new KeyWatch(_cluster, _options, TargetOf(key), options).RunAsync(cancellationToken);

    /// <summary>The path of a request for a key: each character that has a meaning in URLs is escaped, but the slash.</summary>
    private string TargetOf(string key) =>
        $"{_options.KeysPath}/{Uri.EscapeDataString(key.TrimStart('/')).Replace("%2F", "/", StringComparison.Ordinal)}";

    private Task<KeyAnswer> PutAsync(string key, FormText form, WriteOptions options, CancellationToken cancellationToken) =>
        AskAsync(
            new Question(HttpMethod.Put, TargetOf(key))
            {
                Content = form.Add("ttl", options.TimeToLive)
                    .Add("prevExist", options.PreviousExists)
                    .Add("prevValue", options.PreviousValue)
                    .Add("prevIndex", options.PreviousIndex)
                    .ToForm(),
            },
            cancellationToken);

    private async Task<KeyAnswer> AskAsync(Question question, CancellationToken cancellationToken)
    {
        var answer = await _cluster.SendAsync(question, cancellationToken).ConfigureAwait(false);
        Refusal.ThrowIfRefused(answer, question);
        return KeyAnswer.Of(answer);
    }
}
