using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>A directory in a cluster, with all its descendants.</summary>
/// <param name="options">The options for the cluster.</param>
/// <param name="top">The key of the directory.</param>
internal sealed class Subtree(NetcdClientOptions options, string top) : IDisposable
{
    public string Top => top;

    /// <summary>A client whose responses show <see cref="InvalidUtf8"/>.</summary>
    public NetcdClient Client { get; } = new(InvalidUtf8.Marking(options));

    /// <summary>The store index of the last <see cref="ReadAsync"/>.</summary>
    public ulong Index { get; private set; }

    public static Subtree In(V2Session cluster, string top) => new(cluster.Options with { Endpoints = cluster.Client.Endpoints }, top);

    public void Dispose() => Client.Dispose();

    /// <summary>Reads all entries. Returns an empty list if the directory does not exist.</summary>
    /// <exception cref="CommandException">The read failed.</exception>
    public async Task<IReadOnlyList<SubtreeEntry>> ReadAsync(Invocation call, CancellationToken cancellationToken)
    {
        try
        {
            (var node, Index) = await Client.Keys.FindAsync(
                top, new ReadOptions { Recursive = true, Sorted = true, Quorum = true }, mayBeBelowKey: false, cancellationToken);
            return node is null ? [] : SubtreeEntry.Flatten(node);
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            throw FailureMessages.ErrorOf(call, problem);
        }
    }

    /// <summary>Reads the directory without its descendants, and the cluster's store index, which counts its changes.</summary>
    public Task<(KeyNode? Node, ulong Index)> ReadTopAsync() =>
        Client.Keys.FindAsync(top, new ReadOptions { Quorum = true }, mayBeBelowKey: false, CancellationToken.None);

    /// <summary>Returns whether a directory is this one or a descendant of it.</summary>
    public bool Contains(string directory) => $"{directory.TrimEnd('/')}/".StartsWith($"{top.TrimEnd('/')}/", StringComparison.Ordinal);

    public string KeyOf(SubtreeEntry entry) => entry.Path.Length == 0 ? top : $"{top.TrimEnd('/')}/{entry.Path}";

    public async Task ApplyAsync(SubtreeChange change, CancellationToken cancellationToken)
    {
        if (change.After is not { } entry)
        {
            await RemoveAsync(change.Before!, cancellationToken);
            return;
        }

        if (change.Before is { } before && before.IsDirectory != entry.IsDirectory)
        {
            await RemoveAsync(before, cancellationToken);
        }

        var timeToLive = entry.TimeToLive is { } seconds ? TimeSpan.FromSeconds(seconds) : (TimeSpan?)null;
        if (!entry.IsDirectory)
        {
            await Client.Keys.SetAsync(
                KeyOf(entry), entry.Value!, new WriteOptions { TimeToLive = timeToLive }, cancellationToken);
        }
        else if (KeyOf(entry) != "/") // The root always exists, and cannot expire.
        {
            await SetDirectoryAsync(entry, timeToLive, cancellationToken);
        }
    }

    private async Task SetDirectoryAsync(SubtreeEntry entry, TimeSpan? timeToLive, CancellationToken cancellationToken)
    {
        try
        {
            await Client.Keys.SetDirectoryAsync(
                KeyOf(entry), new WriteOptions { TimeToLive = timeToLive, PreviousExists = false },
                cancellationToken);
        }
        catch (NetcdException exists) when (exists.ErrorCode == NetcdErrorCode.KeyExists)
        {
            await Client.Keys.SetDirectoryAsync(
                KeyOf(entry), new WriteOptions { TimeToLive = timeToLive, PreviousExists = true }, cancellationToken);
        }
    }

    private async Task RemoveAsync(SubtreeEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            await Client.Keys.DeleteAsync(
                KeyOf(entry), new DeleteOptions { Directory = entry.IsDirectory }, cancellationToken);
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
}
