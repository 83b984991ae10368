using Netcd.Client;
using Netcd.Client.Keys;

namespace Netcd.Ctl.Subtrees;

/// <summary>A directory in a cluster, with all its descendants.</summary>
/// <param name="client">The client of the cluster.</param>
/// <param name="top">The key of the directory.</param>
internal sealed class Subtree(NetcdClient client, string top)
{
    public string Top => top;

    /// <summary>Reads all entries. Returns an empty list if the directory does not exist.</summary>
    public async Task<IReadOnlyList<SubtreeEntry>> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            var response = await client.Keys.GetAsync(
                top, new ReadOptions { Recursive = true, Sorted = true, Quorum = true }, cancellationToken).ConfigureAwait(false);
            return SubtreeEntry.Flatten(response.Node);
        }
        catch (NetcdException missing) when (missing.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            return [];
        }
    }

    public async Task<bool> ExistsAsync()
    {
        try
        {
            await client.Keys.GetAsync(top, new ReadOptions { Quorum = true }).ConfigureAwait(false);
            return true;
        }
        catch (NetcdException missing) when (missing.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            return false;
        }
    }

    /// <summary>Reads the cluster's store index, which counts its changes.</summary>
    public async Task<ulong> ReadStoreIndexAsync()
    {
        try
        {
            return (await client.Keys.GetAsync(top, new ReadOptions { Quorum = true }).ConfigureAwait(false)).StoreIndex;
        }
        catch (NetcdException missing) when (missing.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            return missing.Index;
        }
    }

    /// <summary>Returns whether a directory is this one or a descendant of it.</summary>
    public bool Contains(string directory) => $"{directory.TrimEnd('/')}/".StartsWith($"{top.TrimEnd('/')}/", StringComparison.Ordinal);

    public async Task ApplyAsync(SubtreeChange change, CancellationToken cancellationToken)
    {
        if (change.After is not { } entry)
        {
            await RemoveAsync(change.Before!, cancellationToken).ConfigureAwait(false);
            return;
        }

        if (change.Before is { } before && before.IsDirectory != entry.IsDirectory)
        {
            await RemoveAsync(before, cancellationToken).ConfigureAwait(false);
        }

        var timeToLive = entry.TimeToLive is { } seconds ? TimeSpan.FromSeconds(seconds) : (TimeSpan?)null;
        if (!entry.IsDirectory)
        {
            await client.Keys.SetAsync(
                KeyOf(entry), entry.Value!, new WriteOptions { TimeToLive = timeToLive }, cancellationToken).ConfigureAwait(false);
        }
        else if (entry.Path.Length > 0)
        {
            await SetDirectoryAsync(entry, timeToLive, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task SetDirectoryAsync(SubtreeEntry entry, TimeSpan? timeToLive, CancellationToken cancellationToken)
    {
        try
        {
            await client.Keys.SetDirectoryAsync(
                KeyOf(entry), new WriteOptions { TimeToLive = timeToLive, PreviousExists = false },
                cancellationToken).ConfigureAwait(false);
        }
        catch (NetcdException exists) when (exists.ErrorCode == NetcdErrorCode.KeyExists)
        {
            await client.Keys.SetDirectoryAsync(
                KeyOf(entry), new WriteOptions { TimeToLive = timeToLive, PreviousExists = true }, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task RemoveAsync(SubtreeEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            await client.Keys.DeleteAsync(
                KeyOf(entry), new DeleteOptions { Directory = entry.IsDirectory }, cancellationToken).ConfigureAwait(false);
        }
        catch (NetcdException hidden) when (hidden.ErrorCode == NetcdErrorCode.DirectoryNotEmpty)
        {
            // The directory has hidden keys, or keys that were added in the meantime. Those must not be removed.
        }
        catch (NetcdException gone) when (gone.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            // The key has expired, or was deleted with its directory.
        }
    }

    private string KeyOf(SubtreeEntry entry) => $"{top.TrimEnd('/')}/{entry.Path}";
}
