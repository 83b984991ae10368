using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Watching;

namespace Netcd.Extensions.Configuration.Sources;

/// <summary>The v3 keys below a prefix.</summary>
/// <remarks>
/// After a failed connection attempt it lists the keys again instead of resuming the watch. The cluster may have been restored, and a
/// watch would then wait silently for a revision in the future.
/// </remarks>
internal sealed class V3KeySource : IKeySource
{
    private static readonly TimeSpan BackoffMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan BackoffMax = TimeSpan.FromSeconds(5);

    private readonly NetcdV3Client _client;
    private readonly V3KeyRange _range;
    private readonly string _childPrefix;
    private volatile TaskCompletionSource<NetcdV3Exception> _failedAttempt = NewSignal();

    public V3KeySource(string prefix, NetcdV3ClientOptions options)
    {
        Root = prefix;
        (_childPrefix, _range) = prefix is "" or [.., '/' or ':']
            ? (prefix, V3KeyRange.Prefix(prefix))
            : ($"{prefix}/", V3KeyRange.Between(prefix, $"{prefix}0")); // The key itself and its children: '0' follows '/'.
        _client = new NetcdV3Client(options with
        {
            OnTransientFailure = failure =>
            {
                _failedAttempt.TrySetResult(failure);
                options.OnTransientFailure?.Invoke(failure);
            },
        });
    }

    public string Root { get; }

    public IReadOnlyList<Uri> Endpoints => _client.Options.Endpoints;

    public async Task<KeySnapshot> ReadAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(timeout, _client.Options.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        var failedAttempt = (_failedAttempt = NewSignal()).Task;
        try
        {
            return new KeySnapshot(ValuesOf(await _client.ListAsync(_range, cancellationToken: linked.Token).ConfigureAwait(false)));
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
                var listing = await _client.ListAsync(_range, cancellationToken: cancellationToken).ConfigureAwait(false);
                await FollowAsync(listing, onKeys, cancellationToken).ConfigureAwait(false);
                backoff = BackoffMin;
            }
            catch (NetcdV3Exception failure) when (failure.Message == V3Errors.Compacted)
            {
                // The next listing has the changes that were compacted.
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

    public void Dispose() => _client.Dispose();

    private static TaskCompletionSource<NetcdV3Exception> NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Reports a listing and the changes after it. Returns when a connection attempt has failed.</summary>
    private async Task FollowAsync(
        V3Listing listing, Action<IReadOnlyDictionary<string, string>> onKeys, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var failedAttempt = (_failedAttempt = NewSignal()).Task;
        var applying = ApplyChangesAsync(listing, onKeys, stop.Token);
        await Task.WhenAny(applying, failedAttempt).ConfigureAwait(false);
        await stop.CancelAsync().ConfigureAwait(false);
        try
        {
            await applying.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
        }
    }

    private async Task ApplyChangesAsync(
        V3Listing listing, Action<IReadOnlyDictionary<string, string>> onKeys, CancellationToken cancellationToken)
    {
        var values = ValuesOf(listing);
        onKeys(values);
        var watch = _client.WatchAsync(_range, new V3WatchOptions { StartRevision = listing.Revision + 1 }, cancellationToken);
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
                    Set(values, change.Entry);
                }
            }

            if (batch.Changes.Count > 0)
            {
                onKeys(values); // A batch has whole revisions, so a transaction is never seen in part.
            }
        }
    }

    /// <summary>Sorts the keys, so that two keys for one setting give the same result after a watch as after a listing.</summary>
    private SortedDictionary<string, string> ValuesOf(V3Listing listing)
    {
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var entry in listing.Entries)
        {
            Set(values, entry);
        }

        return values;
    }

    private void Set(SortedDictionary<string, string> values, V3Entry entry)
    {
        var key = entry.Key.ToString();
        if (key == Root || key.StartsWith(_childPrefix, StringComparison.Ordinal))
        {
            values[key] = entry.Value.ToString();
        }
    }
}
