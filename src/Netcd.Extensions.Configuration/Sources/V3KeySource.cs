using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Watching;
using Netcd.Extensions.Hosting.Connections;

namespace Netcd.Extensions.Configuration.Sources;

/// <summary>The v3 keys below a prefix.</summary>
/// <remarks>
/// A prefix such as <c>/app</c> means that key and the keys below <c>/app/</c>. These are two ranges: <c>/app-secret</c> lies between them.
/// After a failed connection attempt it lists the keys again instead of resuming the watch. The cluster may have been restored, and a
/// watch notices that only while the revision is lower than before.
/// </remarks>
internal sealed class V3KeySource : IKeySource
{
    private static readonly TimeSpan BackoffMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan BackoffMax = TimeSpan.FromSeconds(5);

    private readonly V3Connection _connection;
    private readonly bool _ownsConnection;
    private readonly NetcdV3Client _client;
    private readonly V3KeyRange _children;
    private readonly V3KeyRange? _rootKey; // Null if the prefix ends in a separator, so that the children's range covers it.
    private volatile TaskCompletionSource<NetcdV3Exception> _failedAttempt = NewSignal();

    public V3KeySource(string prefix, V3Connection connection, bool ownsConnection)
    {
        Root = prefix;
        var isOneRange = prefix is "" or [.., '/' or ':'];
        _children = V3KeyRange.Prefix(isOneRange ? prefix : $"{prefix}/");
        _rootKey = isOneRange ? default(V3KeyRange?) : V3KeyRange.Of(prefix);
        (_connection, _ownsConnection, _client) = (connection, ownsConnection, connection.Client);
        connection.AttemptFailed += OnAttemptFailed;
    }

    public string Root { get; }

    public IReadOnlyList<Uri> Endpoints => _client.Options.Endpoints;

    public KeyLossDetector Losses { get; } = new();

    public async Task<KeySnapshot> ReadAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(timeout, _client.Options.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        var failedAttempt = (_failedAttempt = NewSignal()).Task;
        try
        {
            var (revision, values) = await ListAsync(revision: 0, linked.Token).ConfigureAwait(false);
            var loss = await FindLossAsync(revision, values, linked.Token).ConfigureAwait(false);
            return new KeySnapshot(loss is null ? values : null, loss);
        }
        catch (NetcdV3Exception failure)
        {
            return new KeySnapshot(Values: null, failure);
        }
        catch (OperationCanceledException)
        {
            var cause = failedAttempt.IsCompleted ? await failedAttempt.ConfigureAwait(false) : null;
            var message = $"No member responded within {timeout.TotalSeconds:0.###} s{(cause is null ? "." : $": {cause.Message}")}";
            return new KeySnapshot(Values: null, new TimeoutException(message, cause));
        }
    }

    public async Task WatchAsync(
        Action<IReadOnlyDictionary<string, string>> onKeys, Action<Exception> onFailure, CancellationToken cancellationToken)
    {
        var backoff = BackoffMin;
        while (true)
        {
            try
            {
                var failedAttempt = (_failedAttempt = NewSignal()).Task; // Also for a restart between the listing and the watch.
                var (revision, values) = await ListAsync(revision: 0, cancellationToken).ConfigureAwait(false);
                if (await FindLossAsync(revision, values, cancellationToken).ConfigureAwait(false) is { } loss)
                {
                    onFailure(loss);
                }
                else
                {
                    onKeys(values);
                }

                await FollowAsync(revision, values, onKeys, failedAttempt, cancellationToken).ConfigureAwait(false);
                backoff = BackoffMin;
            }
            catch (NetcdV3Exception failure) when (
                failure is WatchCanceledException { CompactRevision: > 0 } or { Message: V3Errors.Compacted })
            {
                // The next listing has the changes that the watch cannot deliver.
            }
            catch (ObjectDisposedException) when (!_ownsConnection)
            {
                return; // A host disposes its services before its configuration.
            }
            catch (NetcdV3Exception failure)
            {
                onFailure(failure); // The user may lack a permission, which can still be granted.
                backoff = backoff * 2 < BackoffMax ? backoff * 2 : BackoffMax;
            }

            var jitter = 1 - (Random.Shared.NextDouble() / 2);
            await Task.Delay(backoff * jitter, _client.Options.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        _connection.AttemptFailed -= OnAttemptFailed;
        if (_ownsConnection)
        {
            _connection.Dispose();
        }
    }

    private void OnAttemptFailed(NetcdV3Exception failure) => _failedAttempt.TrySetResult(failure);

    private static TaskCompletionSource<NetcdV3Exception> NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A new cluster may have passed the old one's revision. Then it shows no keys at a revision that had some.</summary>
    private async Task<Exception?> FindLossAsync(
        long revision, SortedDictionary<string, string> values, CancellationToken cancellationToken)
    {
        if (values.Count == 0 && Losses.Revision is > 0 and var last && last <= revision)
        {
            try
            {
                if ((await ListAsync(last, cancellationToken).ConfigureAwait(false)).Values.Count == 0)
                {
                    return Losses.RecordLoss(revision);
                }
            }
            catch (NetcdV3Exception failure) when (failure.Message == V3Errors.Compacted)
            {
                // Without proof of a loss, it is a deletion.
            }
        }

        return Losses.Check(values.Count, revision);
    }

    /// <summary>Sorts the keys, so that two keys for one setting give the same result after a watch as after a listing.</summary>
    private async Task<(long Revision, SortedDictionary<string, string> Values)> ListAsync(
        long revision, CancellationToken cancellationToken)
    {
        var listing = await _client.ListAsync(_children, new() { Revision = revision }, cancellationToken).ConfigureAwait(false);
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var entry in listing.Entries)
        {
            values[entry.Key.ToString()] = entry.Value.ToString();
        }

        await ReadRootKeyAsync(listing.Revision, values, cancellationToken).ConfigureAwait(false);
        return (listing.Revision, values);
    }

    /// <summary>Reads the root key at the children's revision, so that a transaction on both is never seen in part.</summary>
    private async Task ReadRootKeyAsync(long revision, SortedDictionary<string, string> values, CancellationToken cancellationToken)
    {
        if (_rootKey is { } key)
        {
            var found = await _client.ListAsync(key, new V3RangeOptions { Revision = revision }, cancellationToken).ConfigureAwait(false);
            values.Remove(Root);
            if (found.Entries is [var entry])
            {
                values[Root] = entry.Value.ToString();
            }
        }
    }

    /// <summary>Reports the changes after a listing. Returns when a connection attempt has failed, or the root key has changed.</summary>
    private async Task FollowAsync(
        long revision,
        SortedDictionary<string, string> values,
        Action<IReadOnlyDictionary<string, string>> onKeys,
        Task failedAttempt,
        CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var options = new V3WatchOptions { StartRevision = revision + 1, ContinuesRead = true };
        List<Task> watches = [ApplyChangesAsync(_client.WatchAsync(_children, options, stop.Token), values, onKeys, stop.Token)];
        if (_rootKey is { } key)
        {
            watches.Add(WaitForChangeAsync(_client.WatchAsync(key, options, stop.Token)));
        }

        await Task.WhenAny([.. watches, failedAttempt]).ConfigureAwait(false);
        await stop.CancelAsync().ConfigureAwait(false);
        try
        {
            await Task.WhenAll(watches).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
        }
    }

    private static async Task WaitForChangeAsync(IAsyncEnumerable<V3WatchBatch> watch)
    {
        await foreach (var batch in watch.ConfigureAwait(false))
        {
            if (batch.Changes.Count > 0)
            {
                return;
            }
        }
    }

    private async Task ApplyChangesAsync(
        IAsyncEnumerable<V3WatchBatch> watch,
        SortedDictionary<string, string> values,
        Action<IReadOnlyDictionary<string, string>> onKeys,
        CancellationToken cancellationToken)
    {
        await foreach (var batch in watch.ConfigureAwait(false))
        {
            foreach (var change in batch.Changes)
            {
                if (change.Kind == V3ChangeKind.Delete)
                {
                    values.Remove(change.Entry.Key.ToString());
                }
                else
                {
                    values[change.Entry.Key.ToString()] = change.Entry.Value.ToString();
                }
            }

            if (batch.Changes.Count > 0)
            {
                await ReadRootKeyAsync(batch.Revision, values, cancellationToken).ConfigureAwait(false);
                if (Losses.Check(values.Count, batch.Revision) is null)
                {
                    onKeys(values); // A batch has whole revisions, so a transaction is never seen in part.
                }
            }
        }
    }
}
