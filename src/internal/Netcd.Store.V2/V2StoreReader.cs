using Netcd.Store.V2.Events;
using Netcd.Store.V2.Tree;
using Netcd.Store.V2.Watching;

namespace Netcd.Store.V2;

/// <summary>Read and watch access to the v2 store.</summary>
/// <remarks>Thread-safe. Reads block no other thread: each walks the immutable tree that was current when it started.</remarks>
public abstract class V2StoreReader
{
    private volatile StoreState _state;
    private volatile StoreCounters _counters;

    private protected V2StoreReader(StoreState state, WatcherHub hub, StoreCounters counters)
    {
        _state = state;
        Hub = hub;
        _counters = counters;
    }

    /// <summary>The index of the last change.</summary>
    public ulong CurrentIndex => _state.Index;

    public StoreStatistics Statistics => _counters.Read(Hub.Count);

    /// <summary>The tree and its index. The writer publishes a new state with each change.</summary>
    private protected StoreState State
    {
        get => _state;
        set => _state = value;
    }

    private protected StoreCounters Counters
    {
        get => _counters;
        set => _counters = value;
    }

    private protected WatcherHub Hub { get; }

    /// <summary>Reads a node. Counts as a get in the statistics.</summary>
    public V2GetResult Get(KeyPath path)
    {
        var state = _state;
        var lookup = PathLookup.Find(path.Span, state.Root);
        if (lookup.Node is null)
        {
            _counters.Increment(StoreCounter.GetsFail);
            return new V2GetResult.NotFound(NotFound(path, lookup, state.Index));
        }

        _counters.Increment(StoreCounter.GetsSuccess);
        return new V2GetResult.Found(new StoreNode(path, lookup.Node), state.Index);
    }

    /// <summary>Like <see cref="Get"/>, but returns null instead of an error if the node does not exist.</summary>
    public StoreNode? Find(KeyPath path)
    {
        var node = PathLookup.Find(path.Span, _state.Root).Node;
        _counters.Increment(node is null ? StoreCounter.GetsFail : StoreCounter.GetsSuccess);
        return node is null ? null : new StoreNode(path, node);
    }

    /// <summary>Returns a file's value without allocating its path, or null if there is no such file. Counts as a get.</summary>
    /// <param name="directory">The directory that holds the file.</param>
    /// <param name="name">One segment of a normalized path.</param>
    public byte[]? FindValue(KeyPath directory, ReadOnlySpan<byte> name)
    {
        var node = (PathLookup.Find(directory.Span, _state.Root).Node as DirectoryNode)?.Children.Find(name);
        _counters.Increment(node is null ? StoreCounter.GetsFail : StoreCounter.GetsSuccess);
        return (node as FileNode)?.Value;
    }

    /// <summary>Reads a node for internal use, without updating the statistics. Returns null if the node does not exist.</summary>
    public StoreNode? Peek(KeyPath path) =>
        PathLookup.Find(path.Span, _state.Root).Node is { } node ? new StoreNode(path, node) : null;

    /// <summary>Returns at most how many events <see cref="Watch"/> reads from the history.</summary>
    public long CountEventsSince(ulong sinceIndex) => sinceIndex == 0 || sinceIndex > CurrentIndex
        ? 0
        : (long)Math.Min(CurrentIndex - sinceIndex + 1, (ulong)Hub.ExtendedHistory.CountMax + EventHistory.DefaultCapacity);

    /// <summary>Starts a watch. The caller must dispose the watcher.</summary>
    /// <param name="path">The key to watch, which need not exist.</param>
    /// <param name="recursive">Whether to watch its descendants too.</param>
    /// <param name="stream">Whether to continue after the first event.</param>
    /// <param name="sinceIndex">The first index to report, past or future; 0 means the next event.</param>
    public V2WatchResult Watch(KeyPath path, bool recursive, bool stream, ulong sinceIndex) =>
        Hub.Watch(path, recursive, stream, sinceIndex, getStoreIndex: () => _state.Index);

    /// <summary>
    /// Returns the events after an index that are still in the history, including refreshes. For the simulator; driver thread only.
    /// </summary>
    internal IEnumerable<StoreEvent> EventsAfter(ulong index) => Hub.EventsAfter(index);

    private protected static V2StoreError NotFound(KeyPath path, PathLookup lookup, ulong index) => new(
        lookup.BlockedByFile ? V2StoreErrorCode.NotADirectory : V2StoreErrorCode.KeyNotFound,
        path.Span[..lookup.ReachedBytes], index);
}
