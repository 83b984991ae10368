using System.Text;
using Netcd.Store.V2.Events;
using Netcd.Store.V2.Tree;

namespace Netcd.Store.V2.Watching;

/// <summary>
/// Records each event and notifies the matching watchers. Watches may start and stop on any thread; only the driver thread publishes.
/// </summary>
internal sealed class WatcherHub(EventHistory initialHistory)
{
    /// <summary>The memory of a small event with its JSON, generously.</summary>
    private const int EventBytes = 1024;

    private EventHistory _history = initialHistory;
    private readonly Lock _lock = new();
    private readonly Dictionary<KeyPath, WatcherList> _watchersByPath = new(new PathPrefixComparer());
    private int _count;
    private long _bytesSinceCheck;
    private ulong _checkedIndex;

    /// <summary>Events kept beyond the main history. Configure it before the first event.</summary>
    public ExtendedEventHistory ExtendedHistory { get; } = new();

    /// <summary>The number of active watchers.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>The limit of the main history as JSON. Configure it before the first event.</summary>
    public long HistoryBytesMax { get; set; } = long.MaxValue;

    /// <summary>A watcher may queue as many small events as fit into the history's share of memory.</summary>
    private int QueuedMax => (int)Math.Clamp(HistoryBytesMax / EventBytes, V2Watcher.QueueEventsMin, V2Watcher.QueueEventsMax);

    /// <summary>Returns a copy of the history. Driver thread only.</summary>
    public EventHistory CopyHistory() => _history.Copy();

    /// <summary>Returns the events in the history after an index. Driver thread only.</summary>
    public IEnumerable<StoreEvent> EventsAfter(ulong index) => _history.After(index);

    /// <summary>Starts a watch, with the matching events from the history as its backlog.</summary>
    /// <param name="path">The key to watch.</param>
    /// <param name="recursive">Whether to watch its descendants too.</param>
    /// <param name="stream">Whether to continue after the first event.</param>
    /// <param name="sinceIndex">The first index to report; 0 means the next event.</param>
    /// <param name="getStoreIndex">Returns the store index. Called under the lock, so that no event is missed.</param>
    public V2WatchResult Watch(KeyPath path, bool recursive, bool stream, ulong sinceIndex, Func<ulong> getStoreIndex)
    {
        Queue<StoreEvent>? backlog = null;
        var unreadIndex = sinceIndex;
        if (sinceIndex > 0 && ExtendedHistory.CountMax > 0)
        {
            // The driver must not wait for this scan. If it evicts what is being read, the watch is refused below.
            Collect(ReadExtendedHistory(sinceIndex, out unreadIndex));
        }

        lock (_lock)
        {
            var storeIndex = getStoreIndex();
            var request = new V2WatchRequest(path, recursive, stream, sinceIndex == 0 ? storeIndex + 1 : sinceIndex);
            var firstIndex = ExtendedHistory.StartIndex ?? _history.StartIndex;
            if (request.SinceIndex < firstIndex)
            {
                var cause = $"the requested history has been cleared [{firstIndex}/{request.SinceIndex}]";
                return new V2WatchResult.Refused(
                    new V2StoreError(V2StoreErrorCode.HistoryCleared, Encoding.UTF8.GetBytes(cause), storeIndex), firstIndex);
            }

            unreadIndex = Math.Max(unreadIndex, request.SinceIndex);
            Collect(ExtendedHistory.From(unreadIndex));
            Collect(_history.After(unreadIndex - 1));
            var watcher = new V2Watcher(this, request, storeIndex, backlog);
            if (request.Stream || backlog is null)
            {
                Add(watcher);
            }
            else
            {
                watcher.Close(overflowed: false); // A long poll ends with its first event, which it already has.
            }

            return new V2WatchResult.Watching(watcher);
        }

        void Collect(IEnumerable<StoreEvent> events)
        {
            using var next = events.GetEnumerator();
            while ((stream || backlog is null) && next.MoveNext())
            {
                if (EventHistory.IsMatch(next.Current, path, recursive))
                {
                    (backlog ??= []).Enqueue(next.Current);
                }
            }
        }
    }

    /// <summary>Records an event and notifies the watchers without blocking.</summary>
    /// <param name="published">The event.</param>
    /// <param name="removed">The directory that the event deleted; null for any other event.</param>
    public void Publish(StoreEvent published, DirectoryNode? removed)
    {
        lock (_lock)
        {
            while (_history.EvictFor(published, HistoryBytesMax) is { } oldest)
            {
                ExtendedHistory.Add(oldest);
            }

            _history.Add(published);
            if (published.Refresh || _watchersByPath.Count == 0)
            {
                return;
            }

            CloseLaggingWatchers(published);
            NotifyKeyAndAncestors(published);
            if (removed is { Children.Count: > 0 })
            {
                NotifyDescendants(published, removed);
            }
        }
    }

    /// <summary>
    /// Replaces the history and sends watchers its events after <paramref name="indexBefore"/>. Closes the watches that would miss
    /// events because the new history starts later.
    /// </summary>
    public void Restore(EventHistory history, ulong indexBefore, ulong indexAfter)
    {
        lock (_lock)
        {
            _history = history;
            ExtendedHistory.Clear();
            var firstKnown = history.Count > 0 ? history.StartIndex : indexAfter + 1;
            if (firstKnown > indexBefore + 1)
            {
                Close(watcher => watcher.Request.SinceIndex < firstKnown);
            }

            foreach (var missed in history.After(indexBefore))
            {
                if (!missed.Refresh)
                {
                    NotifyKeyAndAncestors(missed);
                    NotifyDescendantsFromHistory(missed);
                }
            }
        }
    }

    public void CloseAll()
    {
        lock (_lock)
        {
            Close(static _ => true);
        }
    }

    public void Remove(V2Watcher watcher)
    {
        lock (_lock)
        {
            if (watcher.Owner is not { } watchers)
            {
                return; // Already finished and removed.
            }

            watchers.Remove(watcher);
            _count--;
            if (watchers.IsEmpty)
            {
                _watchersByPath.Remove(watchers.Path);
            }
        }
    }

    /// <summary>Returns the events that the extended history has now, if it reaches back far enough, and the index after them.</summary>
    private IEnumerable<StoreEvent> ReadExtendedHistory(ulong sinceIndex, out ulong nextIndex)
    {
        lock (_lock)
        {
            var isCovered = ExtendedHistory.StartIndex <= sinceIndex && sinceIndex <= ExtendedHistory.LastIndex;
            nextIndex = isCovered ? ExtendedHistory.LastIndex + 1 : sinceIndex;
            return isCovered ? ExtendedHistory.From(sinceIndex) : [];
        }
    }

    private void Add(V2Watcher watcher)
    {
        var path = watcher.Request.Path;
        if (!_watchersByPath.TryGetValue(path, out var watchers))
        {
            watchers = new WatcherList(path);
            _watchersByPath.Add(path, watchers);
        }

        watchers.Add(watcher);
        _count++;
    }

    /// <summary>Notifies the watchers of the key, and those of its ancestors unless the key is hidden from them.</summary>
    private void NotifyKeyAndAncestors(StoreEvent published)
    {
        var lookup = _watchersByPath.GetAlternateLookup<PathPrefix>();
        var key = published.Node.Key.Span;
        var lastHidden = key.LastIndexOf("/_"u8);
        if (lastHidden < 0 && lookup.TryGetValue(PathPrefix.Of("/"u8), out var root))
        {
            Notify(root, published, recursiveOnly: true);
        }

        var prefix = default(PathPrefix);
        for (var length = 0; length < key.Length;)
        {
            var segment = key[(length + 1)..].IndexOf((byte)'/');
            length = segment < 0 ? key.Length : length + 1 + segment;
            prefix = prefix.ExtendedTo(key[..length]);
            var isKey = length == key.Length;
            if ((isKey || lastHidden < length) && lookup.TryGetValue(prefix, out var watchers))
            {
                Notify(watchers, published, recursiveOnly: !isKey);
            }
        }
    }

    /// <summary>Notifies the watchers of a deleted directory's descendants, including hidden ones.</summary>
    private void NotifyDescendants(StoreEvent published, DirectoryNode removed)
    {
        // Iterate over the watched paths, not the deleted nodes, of which there may be a million.
        var key = published.Node.Key;
        List<WatcherList> below = [];
        foreach (var (path, watchers) in _watchersByPath)
        {
            if (path != key && path.IsWithin(key)
                && PathLookup.Find(path.Span[key.Span.Length..], removed).Node is not null)
            {
                below.Add(watchers);
            }
        }

        foreach (var watchers in below)
        {
            Notify(watchers, published, recursiveOnly: false);
        }
    }

    /// <summary>
    /// Notifies all watchers below a deleted directory whose contents are no longer known, like a watch served from the history.
    /// </summary>
    private void NotifyDescendantsFromHistory(StoreEvent published)
    {
        if (published is not { Action: StoreAction.Delete or StoreAction.Expire, PrevNode.Directory: true })
        {
            return;
        }

        var key = published.Node.Key;
        foreach (var point in _watchersByPath.Values.Where(point => point.Path != key && point.Path.IsWithin(key)).ToList())
        {
            Notify(point, published, recursiveOnly: false);
        }
    }

    /// <summary>
    /// Bounds the long queues of all paths together: they may hold only events since the check before last. Otherwise each path with a
    /// stalled client would keep a full queue.
    /// </summary>
    private void CloseLaggingWatchers(StoreEvent published)
    {
        _bytesSinceCheck += published.Bytes + EventBytes;
        if (_bytesSinceCheck > HistoryBytesMax / 2)
        {
            Close(watcher => watcher.HasLongQueueFrom(_checkedIndex));
            (_bytesSinceCheck, _checkedIndex) = (0, published.Index);
        }
    }

    private void Close(Func<V2Watcher, bool> isLost)
    {
        foreach (var watchers in _watchersByPath.Values.ToList())
        {
            _count -= watchers.Close(isLost);
            if (watchers.IsEmpty)
            {
                _watchersByPath.Remove(watchers.Path);
            }
        }
    }

    private void Notify(WatcherList watchers, StoreEvent published, bool recursiveOnly)
    {
        _count -= watchers.Notify(published, recursiveOnly, QueuedMax);
        if (watchers.IsEmpty)
        {
            _watchersByPath.Remove(watchers.Path);
        }
    }
}
