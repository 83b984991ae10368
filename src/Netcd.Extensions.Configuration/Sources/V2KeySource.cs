using Netcd.Client;
using Netcd.Client.Contents;
using Netcd.Client.Keys;
using Netcd.Client.Watching;

namespace Netcd.Extensions.Configuration.Sources;

/// <summary>The v2 keys below a directory.</summary>
internal sealed class V2KeySource(string directory, NetcdClientOptions options) : IKeySource
{
    private readonly NetcdClient _client = new(options);

    public string Root { get; } = $"/{directory.Trim('/')}";

    public IReadOnlyList<Uri> Endpoints => options.Endpoints;

    public KeyLossDetector Losses { get; } = new();

    public async Task<KeySnapshot> ReadAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(timeout, options.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            var readOptions = new ReadOptions { Recursive = true, Quorum = true };
            var response = await _client.Keys.GetAsync(Root, readOptions, linked.Token).ConfigureAwait(false);
            return SnapshotOf(DirectoryContent.Empty.After(new KeyResync(response.StoreIndex, response.Node, Loss: null)));
        }
        catch (NetcdException missing) when (missing.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            var snapshot = SnapshotOf(DirectoryContent.Empty.After(new KeyResync(missing.Index, Node: null, Loss: null)));
            return snapshot with { Failure = snapshot.Failure ?? missing };
        }
        catch (NetcdException failure)
        {
            return new KeySnapshot(Values: null, failure);
        }
        catch (OperationCanceledException)
        {
            return new KeySnapshot(Values: null, new TimeoutException($"No member responded within {timeout.TotalSeconds:0.###} s."));
        }
    }

    public async Task WatchAsync(
        Action<IReadOnlyDictionary<string, string>> onKeys, Action<Exception> onFailure, CancellationToken cancellationToken)
    {
        var watchOptions = new WatchOptions { Recursive = true, Interrupted = onFailure };
        while (true)
        {
            try
            {
                var content = DirectoryContent.Empty;
                await foreach (var change in _client.Keys.WatchAsync(Root, watchOptions, cancellationToken).ConfigureAwait(false))
                {
                    content = content.After(change);
                    var (values, loss) = SnapshotOf(content);
                    if (values is not null)
                    {
                        onKeys(values);
                    }
                    else if (change is KeyResync)
                    {
                        onFailure(loss!);
                    }
                }
            }
            catch (NetcdException error)
            {
                onFailure(error); // The user may lack a permission, which can still be granted.
            }

            var jitter = 1 - (Random.Shared.NextDouble() / 2);
            await Task.Delay(options.LongestBackOff * jitter, options.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose() => _client.Dispose();

    private KeySnapshot SnapshotOf(DirectoryContent content) => Losses.Check(content.Keys.Count, (long)content.Index) is { } loss
        ? new KeySnapshot(Values: null, loss)
        : new KeySnapshot(content.Keys.ToDictionary(key => key.Key, key => key.Value.Value ?? "", StringComparer.Ordinal));
}
