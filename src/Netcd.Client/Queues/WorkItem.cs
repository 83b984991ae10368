using Netcd.Client.Keeping;
using Netcd.Client.Keys;

namespace Netcd.Client.Queues;

/// <summary>
/// An item that this process has claimed from a queue. Disposing of it returns it to the queue, unless it was completed. Thread-safe.
/// </summary>
public sealed class WorkItem : IAsyncDisposable
{
    private readonly NetcdClient _client;
    private readonly KeyNode _item;
    private readonly KeepAliveKey _claim;

    internal WorkItem(NetcdClient client, KeyNode item, KeepAliveKey claim) => (_client, _item, _claim) = (client, item, claim);

    /// <summary>The payload of the item.</summary>
    public string Value => _item.Value ?? "";

    /// <summary>
    /// A number that increases each time the item is claimed. A protected resource can use it to reject an earlier claimant.
    /// </summary>
    public ulong FencingToken => _claim.CreatedIndex;

    /// <summary>Canceled when another process may claim the item, because this claim was not refreshed in time.</summary>
    public CancellationToken Lost => _claim.Lost;

    /// <summary>Removes the item from the queue once its work is done. Safe to call again after a failure.</summary>
    /// <param name="cancellationToken">Cancels the wait. The item may still be removed.</param>
    /// <exception cref="NetcdException">
    /// The cluster rejected the request or did not respond. If the item is not removed, it is processed again.
    /// </exception>
    public async Task CompleteAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            await _client.Keys.DeleteAsync(_item.Key, cancellationToken).ConfigureAwait(false);
        }
        catch (NetcdException error) when (error.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            // An earlier attempt succeeded, or another process claimed and completed the item first.
        }
    }

    /// <summary>Releases the claim. If the item was not completed, the next worker can take it.</summary>
    public ValueTask DisposeAsync() => _claim.DisposeAsync();
}
