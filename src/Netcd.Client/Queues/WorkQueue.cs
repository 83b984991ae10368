using Netcd.Client.Keeping;
using Netcd.Client.Keys;
using Netcd.Client.Watching;
using Netcd.SharedSource;

namespace Netcd.Client.Queues;

/// <summary>A work queue shared by processes on many machines. Thread-safe.</summary>
/// <remarks>
/// Items are taken in FIFO order and processed at least once: if the process that took an item exits, or fails to refresh its claim
/// within the TTL, another process gets it. Items are in-order keys under <c>items</c>, so any etcd client can add one with a POST. A
/// process that has taken an item keeps a key alive under <c>claims</c>. Taking an item reads the whole queue, so this suits hundreds
/// of pending items, not millions.
/// </remarks>
public sealed class WorkQueue
{
    /// <summary>The default TTL: how long a claim may go without a refresh before another process gets the item.</summary>
    public static readonly TimeSpan DefaultTimeToLive = TimeSpan.FromSeconds(15);

    private readonly NetcdClient _client;
    private readonly string _directory;
    private readonly TimeSpan _timeToLive;

    /// <summary>Creates a queue that is stored in a directory.</summary>
    /// <param name="client">The client of the cluster.</param>
    /// <param name="directory">A directory used only by this queue, such as <c>/queues/mail</c>.</param>
    /// <param name="timeToLive">
    /// How long a claim may go without a refresh before another process gets the item, at least 1 s; null for the default.
    /// </param>
    public WorkQueue(NetcdClient client, string directory, TimeSpan? timeToLive = null)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentException.ThrowIfNullOrEmpty(directory);
        (_client, _directory) = (client, $"/{directory.Trim('/')}");
        _timeToLive = TtlValidator.Validate(timeToLive ?? DefaultTimeToLive);
    }

    private string Items => $"{_directory}/items";

    private string Claims => $"{_directory}/claims";

    /// <summary>Appends an item to the queue.</summary>
    /// <param name="value">The payload of the item.</param>
    /// <param name="cancellationToken">Cancels the wait. The item may still be added.</param>
    /// <exception cref="NetcdException">
    /// The request failed. <see cref="NetcdException.MayBeDone"/> indicates whether the item may have been added anyway.
    /// </exception>
    public Task AddAsync(string value, CancellationToken cancellationToken = default) =>
        _client.Keys.CreateInOrderAsync(Items, value, timeToLive: null, cancellationToken);

    /// <summary>Waits for an item and claims it. Keeps waiting while the cluster is unreachable.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NetcdException">The cluster rejected the request, for example because the user lacks write permission.</exception>
    public async Task<WorkItem> TakeAsync(CancellationToken cancellationToken = default)
    {
        var backOff = new ExponentialBackOff(_client.Time, _client.LongestBackOff);
        while (true)
        {
            try
            {
                var (item, index) = await FindAndClaimAsync(cancellationToken).ConfigureAwait(false);
                if (item is not null)
                {
                    return item;
                }

                backOff.Reset();
                await WaitForWorkAsync(index, cancellationToken).ConfigureAwait(false);
            }
            catch (NetcdException failure) when (TransientFailure.Matches(failure))
            {
                await backOff.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Claims an unclaimed item, or returns null if there is none.</summary>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    /// <exception cref="NetcdException">The cluster rejected the request or did not respond.</exception>
    public async Task<WorkItem?> TryTakeAsync(CancellationToken cancellationToken = default) =>
        (await FindAndClaimAsync(cancellationToken).ConfigureAwait(false)).Item;

    private async Task<(WorkItem? Item, ulong Index)> FindAndClaimAsync(CancellationToken cancellationToken)
    {
        var (nodes, index) = await ReadAsync(_directory, cancellationToken).ConfigureAwait(false);
        var claimed = ChildrenOf(nodes, Claims).Select(claim => NameOf(claim)).ToHashSet();
        foreach (var free in
            ChildrenOf(nodes, Items).Where(item => !item.IsDirectory && !claimed.Contains(NameOf(item))).OrderBy(item => item.CreatedIndex))
        {
            if (await TryClaimAsync(free, cancellationToken).ConfigureAwait(false) is { } item)
            {
                return (item, index);
            }
        }

        return (null, index);
    }

    private static string NameOf(KeyNode node) => node.Key[(node.Key.LastIndexOf('/') + 1)..];

    private static IReadOnlyList<KeyNode> ChildrenOf(IReadOnlyList<KeyNode> nodes, string directory) =>
        nodes.FirstOrDefault(node => node.Key == directory)?.Nodes ?? [];

    /// <summary>Whether a change has added an item, or has removed a claim.</summary>
    private bool MayOfferWork(KeyNode changed)
    {
        var isItem = changed.Key.StartsWith(Items, StringComparison.Ordinal);
        var isRemoved = changed.Value is null;
        return isItem ? !isRemoved : isRemoved;
    }

    /// <summary>Claims an item. Returns null if another process claimed or completed it first.</summary>
    private async Task<WorkItem?> TryClaimAsync(KeyNode item, CancellationToken cancellationToken)
    {
        var (claimer, sentAt) = ($"{Environment.MachineName}/{Guid.NewGuid():N}", DualTimestamp.Now(_client.Time));
        KeepAliveKey claim;
        try
        {
            var ifAbsent = new WriteOptions { PreviousExists = false, TimeToLive = _timeToLive };
            var written = await _client.Keys.SetAsync($"{Claims}/{NameOf(item)}", claimer, ifAbsent, cancellationToken).ConfigureAwait(
                false);
            claim = new KeepAliveKey(_client, written.Node, claimer, _timeToLive, sentAt);
        }
        catch (NetcdException error) when (error.ErrorCode == NetcdErrorCode.KeyExists)
        {
            return null;
        }

        try
        {
            // The item may have been unclaimed because it was just completed.
            var (items, _) = await ReadAsync(Items, cancellationToken).ConfigureAwait(false);
            if (items.Any(other => other.Key == item.Key))
            {
                return new WorkItem(_client, item, claim);
            }
        }
        catch
        {
            await claim.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        await claim.DisposeAsync().ConfigureAwait(false);
        return null;
    }

    private async Task<(IReadOnlyList<KeyNode> Nodes, ulong Index)> ReadAsync(string directory, CancellationToken cancellationToken)
    {
        try
        {
            var options = new ReadOptions { Recursive = true, Quorum = true };
            var response = await _client.Keys.GetAsync(directory, options, cancellationToken).ConfigureAwait(false);
            return (response.Node.Nodes, response.StoreIndex);
        }
        catch (NetcdException error) when (error.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            return ([], error.Index);
        }
    }

    /// <summary>
    /// Waits until an item is added or released, but at most one TTL: the watched member may be partitioned from the others.
    /// </summary>
    private async Task WaitForWorkAsync(ulong index, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(_timeToLive, _client.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            var changes = _client.Keys.WatchAsync(_directory, new WatchOptions { Recursive = true, AfterIndex = index }, linked.Token);
            await foreach (var change in changes.ConfigureAwait(false))
            {
                if (change is not KeyChanged { Event: var keyEvent } || MayOfferWork(keyEvent.Node))
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
        }
    }
}
