using Netcd.Store.Events;
using Netcd.Store.Tree;
using Netcd.Store.Watching;

namespace Netcd.Store;

/// <summary>What everybody may do with the key tree: read it and watch it.</summary>
/// <remarks>Thread-safe. Readers hold up nobody: each walks the immutable tree that was there when it began.</remarks>
public abstract class KeyReader
{
    private volatile StoreState _state;
    private volatile StoreCounters _counters;

    private protected KeyReader(StoreState state, WatcherHub hub, StoreCounters counters)
    {
        _state = state;
        Hub = hub;
        _counters = counters;
    }

    /// <summary>The index of the last change.</summary>
    public ulong CurrentIndex => _state.Index;

    public StoreStatistics Statistics => _counters.Read(Hub.Count);

    /// <summary>The tree and its index; the writer publishes a new one with each change.</summary>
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

    /// <summary>Counts as a get in the statistics.</summary>
    public GetResult Get(KeyPath path)
    {
        var state = _state;
        var descent = Descent.To(path.Span, state.Root);
        if (descent.Node is null)
        {
            _counters.Increment(StoreCounter.GetsFail);
            return new GetResult.Refused(NotFound(path, descent, state.Index));
        }

        _counters.Increment(StoreCounter.GetsSuccess);
        return new GetResult.Found(new StoreNode(path, descent.Node), state.Index);
    }

    /// <summary>As <see cref="Get"/>, for callers who need no error: null when there is no such node.</summary>
    public StoreNode? Find(KeyPath path)
    {
        var node = Descent.To(path.Span, _state.Root).Node;
        _counters.Increment(node is null ? StoreCounter.GetsFail : StoreCounter.GetsSuccess);
        return node is null ? null : new StoreNode(path, node);
    }

    /// <summary>The value of a file, found without making its path; null when there is none. Counts as a get.</summary>
    /// <param name="directory">The directory that holds the file.</param>
    /// <param name="name">One segment of a normal path.</param>
    public byte[]? FindValue(KeyPath directory, ReadOnlySpan<byte> name)
    {
        var node = (Descent.To(directory.Span, _state.Root).Node as DirectoryNode)?.Children.Find(name);
        _counters.Increment(node is null ? StoreCounter.GetsFail : StoreCounter.GetsSuccess);
        return (node as FileNode)?.Value;
    }

    /// <summary>Reads for the member itself: no statistics. Null when there is no such node.</summary>
    public StoreNode? Peek(KeyPath path) =>
        Descent.To(path.Span, _state.Root).Node is { } node ? new StoreNode(path, node) : null;

    /// <summary>Begins a watch. Dispose of the watcher when it is no longer wanted.</summary>
    /// <param name="path">The key to watch; it need not exist.</param>
    /// <param name="recursive">Whether keys below it count too.</param>
    /// <param name="stream">Whether to go on after the first event.</param>
    /// <param name="sinceIndex">The first index of interest, past or future; 0 means the next event.</param>
    public WatchResult Watch(KeyPath path, bool recursive, bool stream, ulong sinceIndex) =>
        Hub.Watch(path, recursive, stream, sinceIndex, storeIndexNow: () => _state.Index);

    /// <summary>The events after an index that are still known, refreshes too. Driver thread; for a simulator.</summary>
    internal IEnumerable<StoreEvent> EventsAfter(ulong index) => Hub.EventsAfter(index);

    private protected static StoreError NotFound(KeyPath path, Descent descent, ulong index) => new(
        descent.BlockedByFile ? StoreErrorCode.NotADirectory : StoreErrorCode.KeyNotFound,
        path.Span[..descent.ReachedBytes], index);
}
