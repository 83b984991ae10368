using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Netcd.Client.Keys;
using Netcd.Client.Watching;

namespace Netcd.Client.Contents;

/// <summary>A snapshot of all keys with values under a directory, maintained from a watch. Immutable.</summary>
public sealed class DirectoryContent
{
    /// <summary>The empty content, which is also that of a directory that does not exist.</summary>
    public static readonly DirectoryContent Empty = new(
        ImmutableSortedDictionary.Create<string, KeyNode>(StringComparer.Ordinal), index: 0);

    private DirectoryContent(ImmutableSortedDictionary<string, KeyNode> keys, ulong index) => (Keys, Index) = (keys, index);

    /// <summary>The keys, indexed and sorted by full path. TTL refreshes are not reflected.</summary>
    public ImmutableSortedDictionary<string, KeyNode> Keys { get; }

    /// <summary>The index of the last change that is included.</summary>
    public ulong Index { get; }

    /// <summary>
    /// Yields the current content of a directory, and the new content after each change, until the enumeration stops. Continues across
    /// timeouts, restarts and leader changes.
    /// </summary>
    /// <param name="client">The client of the cluster.</param>
    /// <param name="directory">The directory, which need not exist.</param>
    /// <param name="cancellationToken">Stops the enumeration.</param>
    /// <exception cref="NetcdException">The cluster rejected the request, for example because the user lacks read permission.</exception>
    public static async IAsyncEnumerable<DirectoryContent> WatchAsync(
        NetcdClient client, string directory, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        var content = Empty;
        var changes = client.Keys.WatchAsync(directory, new WatchOptions { Recursive = true }, cancellationToken);
        await foreach (var change in changes.ConfigureAwait(false))
        {
            content = content.After(change);
            yield return content;
        }
    }

    /// <summary>Returns the content after applying a change from a recursive watch.</summary>
    /// <param name="change">The next change.</param>
    public DirectoryContent After(KeyChange change) => change switch
    {
        KeyResync resync => new DirectoryContent(
            Empty.Keys.AddRange(ValuesIn(resync.Node).Select(node => KeyValuePair.Create(node.Key, node))), change.Index),
        KeyChanged { Event: var keyEvent } => new DirectoryContent(After(keyEvent), change.Index),
        _ => throw new ArgumentException($"{change.GetType()} is not a known kind of change.", nameof(change)),
    };

    private static IEnumerable<KeyNode> ValuesIn(KeyNode? node) => node switch
    {
        null => [],
        { IsDirectory: false } => [node],
        _ => node.Nodes.SelectMany(ValuesIn),
    };

    private ImmutableSortedDictionary<string, KeyNode> After(KeyEvent keyEvent)
    {
        var node = keyEvent.Node;
        if (keyEvent.Action is KeyAction.Delete or KeyAction.CompareAndDelete or KeyAction.Expire)
        {
            return node.IsDirectory
                ? Keys.RemoveRange(Keys.Keys.Where(key => key.StartsWith($"{node.Key}/", StringComparison.Ordinal)))
                : Keys.Remove(node.Key);
        }

        return node.IsDirectory
            ? Keys.Remove(node.Key) // A directory can replace a key.
            : Keys.SetItem(node.Key, node);
    }
}
