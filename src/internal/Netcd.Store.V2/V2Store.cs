using System.Globalization;
using System.Text;
using Netcd.Store.V2.Events;
using Netcd.Store.V2.Expiry;
using Netcd.Store.V2.Persistence;
using Netcd.Store.V2.Tree;
using Netcd.Store.V2.Watching;

namespace Netcd.Store.V2;

/// <summary>The v2 store: the key tree with its index, expirations, event history, watchers and counters.</summary>
/// <remarks>
/// One thread does all writes, expiry and <see cref="Freeze"/>; other threads use the store as a <see cref="V2StoreReader"/>. Each write
/// publishes a new immutable tree (copy-on-write). A <c>nowNs</c> argument only determines the TTL shown in an event; no stored state
/// depends on it.
/// </remarks>
public sealed class V2Store : V2ExpiryReader
{
    /// <summary>2000-01-01: a node created with an earlier expiration is permanent, as in etcd.</summary>
    private const long MinExpirationNs = 946_684_800L * 1_000_000_000;

    /// <summary>Creates an empty store at index 0, with the read-only directories <c>/</c>, <c>/0</c> and <c>/1</c>.</summary>
    public V2Store()
        : this(InitialState(), new ExpiryIndex([]), new EventHistory(), new StoreCounters(new ulong[StoreCounters.Count]))
    {
    }

    private V2Store(StoreState state, ExpiryIndex expiries, EventHistory history, StoreCounters counters)
        : base(state, new WatcherHub(history), counters, expiries)
    {
    }

    /// <summary>
    /// Sets how many events are kept for watches that start at an old index. At least 1000 are kept, as in etcd. Call before the first
    /// write.
    /// </summary>
    public void SetHistorySize(int eventCount) => Hub.ExtendedHistory.CountMax = Math.Max(0, eventCount - EventHistory.DefaultCapacity);

    /// <summary>The <see cref="NodeSize"/> of all keys with the index of their TTLs, without the event history. Any thread.</summary>
    public long MemoryBytes => State.Root.Bytes + Expiries.Bytes;

    /// <summary>Limits the event history as JSON, for a member with little memory. Call before the first write.</summary>
    public void LimitHistory(long bytesMax) => Hub.HistoryBytesMax = bytesMax;

    /// <summary>Loads a store that <see cref="V2StoreSnapshot.WriteTo"/> or etcd wrote.</summary>
    /// <exception cref="V2StoreFormatException">The data is not a valid v2 store.</exception>
    public static V2Store Load(IEnumerable<ReadOnlyMemory<byte>> chunks)
    {
        using var enumerator = chunks.GetEnumerator();
        var reader = new V2SnapshotReader(enumerator);
        var (root, index) = reader.Read();
        return new V2Store(
            new StoreState(root, index), new ExpiryIndex(reader.Expiring), reader.History,
            new StoreCounters(reader.Counts));
    }

    /// <summary>Creates a node or replaces a file.</summary>
    public V2WriteResult Set(KeyPath path, bool directory, byte[] value, Expiration expiration, long nowNs)
    {
        var state = State;
        var lookup = PathLookup.Find(path.Span, state.Root);
        if (lookup.Node is null && (lookup.BlockedByFile || expiration.Refresh))
        {
            return Fail(NotFound(path, lookup, state.Index), StoreCounter.SetsFail);
        }

        if (KeySpaces.IsReadOnly(path))
        {
            return Fail(RootIsReadOnly(state.Index), StoreCounter.SetsFail);
        }

        if (lookup.Node is DirectoryNode)
        {
            return Fail(Error(V2StoreErrorCode.NotAFile, path, state.Index), StoreCounter.SetsFail);
        }

        var replaced = lookup.Node as FileNode;
        if (expiration.Refresh && replaced is not null)
        {
            value = replaced.Value;
        }

        Counters.Increment(StoreCounter.SetsSuccess);
        return InsertNode(StoreAction.Set, path, directory ? null : value, replaced, expiration, nowNs);
    }

    /// <summary>Creates a node that does not exist yet.</summary>
    /// <param name="path">The key, or with <paramref name="inOrder"/> its parent directory.</param>
    /// <param name="directory">Whether to create a directory, which has no value.</param>
    /// <param name="value">The file's value.</param>
    /// <param name="inOrder">Name the node after its index, so that names sort in creation order.</param>
    /// <param name="expiration">The expiration. Its refresh flag is ignored.</param>
    /// <param name="nowNs">The current time.</param>
    public V2WriteResult Create(
        KeyPath path, bool directory, byte[] value, bool inOrder, Expiration expiration, long nowNs)
    {
        var state = State;
        var key = inOrder ? path.Append(InOrderName(state.Index + 1)) : path;
        if (KeySpaces.IsReadOnly(key))
        {
            return Fail(RootIsReadOnly(state.Index), StoreCounter.CreateFail);
        }

        var lookup = PathLookup.Find(key.Span, state.Root);
        if (lookup.BlockedByFile)
        {
            Counters.Increment(StoreCounter.SetsFail); // As etcd counts it.
            return Fail(NotFound(key, lookup, state.Index), StoreCounter.CreateFail);
        }

        if (lookup.Node is not null)
        {
            return Fail(Error(V2StoreErrorCode.KeyExists, key, state.Index), StoreCounter.CreateFail);
        }

        Counters.Increment(StoreCounter.CreateSuccess);
        var plain = Expiration.At(expiration.ExpirationNs);
        return InsertNode(StoreAction.Create, key, directory ? null : value, replaced: null, plain, nowNs);
    }

    /// <summary>Changes the value and expiration of a file, or the expiration of a directory.</summary>
    public V2WriteResult Update(KeyPath path, byte[] value, Expiration expiration, long nowNs)
    {
        var state = State;
        if (KeySpaces.IsReadOnly(path))
        {
            return Fail(RootIsReadOnly(state.Index), StoreCounter.UpdateSuccess); // As etcd counts it.
        }

        var lookup = PathLookup.Find(path.Span, state.Root);
        if (lookup.Node is null)
        {
            return Fail(NotFound(path, lookup, state.Index), StoreCounter.UpdateFail);
        }

        Counters.Increment(StoreCounter.UpdateSuccess); // etcd counts the errors below as successes too.
        if (lookup.Node is not DirectoryNode directory)
        {
            return UpdateFile(StoreAction.Update, path, (FileNode)lookup.Node, value, expiration, nowNs);
        }

        if (value.Length > 0)
        {
            return new V2WriteResult.Refused(Error(V2StoreErrorCode.NotAFile, path, state.Index));
        }

        // As in etcd, the event has the new index, but the directory keeps its modified index.
        var changed = new DirectoryNode(
            directory.Name, directory.Children, directory.TextBytes, expiration.ExpirationNs,
            directory.CreatedIndex, directory.ModifiedIndex, (directory.Bytes, directory.Files));
        return ApplyChange(StoreAction.Update, path, directory, changed, expiration, nowNs);
    }

    /// <summary>Updates a file if it has the expected value and index.</summary>
    /// <param name="path">The file's key.</param>
    /// <param name="prevValue">The expected value; null or empty to accept any.</param>
    /// <param name="prevIndex">The expected modified index; 0 to accept any.</param>
    /// <param name="value">The new value.</param>
    /// <param name="expiration">The new expiration.</param>
    /// <param name="nowNs">The current time.</param>
    public V2WriteResult CompareAndSwap(
        KeyPath path, byte[]? prevValue, ulong prevIndex, byte[] value, Expiration expiration, long nowNs)
    {
        // etcd changes users and roles with a plain update, so count our compare-and-swap on them as an update.
        var (success, fail) = KeySpaces.IsBelow(KeySpaces.Auth, path)
            ? (StoreCounter.UpdateSuccess, StoreCounter.UpdateFail)
            : (StoreCounter.CompareAndSwapSuccess, StoreCounter.CompareAndSwapFail);
        var state = State;
        if (KeySpaces.IsReadOnly(path))
        {
            return Fail(RootIsReadOnly(state.Index), success); // As etcd counts it.
        }

        var lookup = PathLookup.Find(path.Span, state.Root);
        if (lookup.Node is null)
        {
            return Fail(NotFound(path, lookup, state.Index), fail);
        }

        if (lookup.Node is not FileNode file)
        {
            return Fail(Error(V2StoreErrorCode.NotAFile, path, state.Index), fail);
        }

        if (CompareCondition.FailureCause(file, prevValue, prevIndex) is { } cause)
        {
            return Fail(
                new V2StoreError(V2StoreErrorCode.CompareFailed, cause, state.Index), fail);
        }

        Counters.Increment(success);
        return UpdateFile(StoreAction.CompareAndSwap, path, file, value, expiration, nowNs);
    }

    /// <summary>Deletes a file if it has the expected value and index. See <see cref="CompareAndSwap"/> for the parameters.</summary>
    public V2WriteResult CompareAndDelete(KeyPath path, byte[]? prevValue, ulong prevIndex, long nowNs)
    {
        var state = State;
        var lookup = PathLookup.Find(path.Span, state.Root);
        if (lookup.Node is null)
        {
            return Fail(NotFound(path, lookup, state.Index), StoreCounter.CompareAndDeleteFail);
        }

        Counters.Increment(StoreCounter.CompareAndDeleteSuccess); // etcd counts the errors below as successes too.
        if (lookup.Node is not FileNode file)
        {
            return new V2WriteResult.Refused(Error(V2StoreErrorCode.NotAFile, path, state.Index));
        }

        if (CompareCondition.FailureCause(file, prevValue, prevIndex) is { } cause)
        {
            return new V2WriteResult.Refused(new V2StoreError(V2StoreErrorCode.CompareFailed, cause, state.Index));
        }

        return Remove(StoreAction.CompareAndDelete, path, file, nowNs);
    }

    /// <summary>Deletes a node.</summary>
    /// <param name="path">The node's key.</param>
    /// <param name="directory">Whether the node may be an empty directory.</param>
    /// <param name="recursive">Whether the node may be a non-empty directory.</param>
    /// <param name="nowNs">The current time.</param>
    public V2WriteResult Delete(KeyPath path, bool directory, bool recursive, long nowNs)
    {
        var state = State;
        if (KeySpaces.IsReadOnly(path))
        {
            return Fail(RootIsReadOnly(state.Index), StoreCounter.DeleteSuccess); // As etcd counts it.
        }

        var lookup = PathLookup.Find(path.Span, state.Root);
        if (lookup.Node is null)
        {
            return Fail(NotFound(path, lookup, state.Index), StoreCounter.DeleteFail);
        }

        if (lookup.Node is DirectoryNode removed && !recursive)
        {
            if (!directory)
            {
                return Fail(Error(V2StoreErrorCode.NotAFile, path, state.Index), StoreCounter.DeleteFail);
            }

            if (removed.Children.Count > 0)
            {
                return Fail(Error(V2StoreErrorCode.DirectoryNotEmpty, path, state.Index), StoreCounter.DeleteFail);
            }
        }

        Counters.Increment(StoreCounter.DeleteSuccess);
        return Remove(StoreAction.Delete, path, lookup.Node, nowNs);
    }

    /// <summary>
    /// Deletes the nodes that expire up to <paramref name="untilNs"/>, in expiration order, each with its own index and event. A
    /// directory is deleted with its descendants. Returns the number of events.
    /// </summary>
    public int DeleteExpired(long untilNs, long nowNs)
    {
        var count = 0;
        for (; Expiries.First is { } next && next.ExpirationNs <= untilNs; count++)
        {
            // The expiry index holds only nodes that are in the tree.
            var node = PathLookup.Find(next.Key.Span, State.Root).Node!;
            Remove(StoreAction.Expire, next.Key, node, nowNs);
            Counters.Increment(StoreCounter.ExpireCount);
        }

        return count;
    }

    /// <summary>Returns a point-in-time snapshot that any thread may serialize. Driver thread only. Takes microseconds.</summary>
    public V2StoreSnapshot Freeze() => new(State.Root, State.Index, Hub.CopyHistory(), Statistics);

    /// <summary>Returns these nodes at a later index and without a history, so that older watches start over.</summary>
    /// <remarks>This store must not be used afterwards.</remarks>
    public V2Store SkipIndexes(ulong count) => new(new StoreState(State.Root, State.Index + count), Expiries, new EventHistory(), Counters);

    /// <summary>Replaces the content with that of a store loaded from a snapshot. Driver thread only.</summary>
    /// <param name="newer">A store of the same cluster at this index or a later one. Must not be used afterwards.</param>
    /// <remarks>
    /// Watches stay open and receive the events in between if the snapshot's history reaches back far enough. A watch that would miss
    /// events is closed as overflowed, so that its client retries and learns of the gap.
    /// </remarks>
    public void Restore(V2Store newer)
    {
        var before = State;
        var after = newer.State;
        if (after.Index < before.Index)
        {
            throw new ArgumentException(
                $"a store at index {after.Index} cannot replace one at {before.Index}", nameof(newer));
        }

        Expiries = newer.Expiries;
        Counters = newer.Counters;
        State = after;
        Hub.Restore(newer.Hub.CopyHistory(), before.Index, after.Index);
    }

    /// <summary>Closes all watches, so that their clients retry.</summary>
    public void CloseWatches() => Hub.CloseAll();

    /// <summary>Replaces the content with that of a store whose index is unrelated. Watches stay open, and get no event.</summary>
    /// <param name="other">Must not be used afterwards.</param>
    public void Rebase(V2Store other)
    {
        Expiries = other.Expiries;
        State = other.State;
        Hub.Restore(other.Hub.CopyHistory(), other.CurrentIndex, other.CurrentIndex);
    }

    /// <summary>Inserts a new node. A null value creates a directory.</summary>
    private V2WriteResult.Done InsertNode(
        StoreAction action, KeyPath path, byte[]? value, FileNode? replaced, Expiration expiration, long nowNs)
    {
        var index = State.Index + 1;
        var name = path.Name.ToArray();
        var expirationNs = expiration.ExpirationNs < MinExpirationNs ? 0 : expiration.ExpirationNs;
        var textBytes = NodeSize.OfTexts(path, value);
        Node node = value is null
            ? new DirectoryNode(name, NodeMap.Empty, textBytes, expirationNs, index, index)
            : new FileNode(name, value, textBytes, expirationNs, index, index);
        return ApplyChange(action, path, replaced, node, expiration, nowNs);
    }

    /// <summary>Sets a file's value and expiration.</summary>
    private V2WriteResult.Done UpdateFile(
        StoreAction action, KeyPath path, FileNode file, byte[] value, Expiration expiration, long nowNs)
    {
        var (newValue, textBytes) = expiration.Refresh ? (file.Value, file.TextBytes) : (value, NodeSize.OfTexts(path, value));
        var node = new FileNode(file.Name, newValue, textBytes, expiration.ExpirationNs, file.CreatedIndex, modifiedIndex: State.Index + 1);
        return ApplyChange(action, path, file, node, expiration, nowNs);
    }

    private V2WriteResult.Done ApplyChange(
        StoreAction action, KeyPath path, Node? before, Node after, Expiration expiration, long nowNs)
    {
        var index = State.Index + 1;
        var change = new StoreEvent
        {
            Action = action,
            Node = NodeView.Of(path, after, nowNs) with { ModifiedIndex = index },
            PrevNode = before is null ? null : NodeView.Of(path, before, nowNs),
            Refresh = expiration.Refresh,
        };
        Expiries.Update(path, fromNs: before?.ExpirationNs ?? 0, toNs: after.ExpirationNs);
        State = new StoreState(TreeEdit.Put(State.Root, path, after, before, index), index);
        Hub.Publish(change, removed: null);
        return new V2WriteResult.Done(change);
    }

    private V2WriteResult.Done Remove(StoreAction action, KeyPath path, Node node, long nowNs)
    {
        var index = State.Index + 1;
        var removal = new StoreEvent
        {
            Action = action,
            Node = new NodeView
            {
                Key = path,
                Directory = node is DirectoryNode,
                ModifiedIndex = index,
                CreatedIndex = node.CreatedIndex,
                TextBytes = NodeSize.OfText(path.Span),
            },
            PrevNode = NodeView.Of(path, node, nowNs),
        };
        Expiries.RemoveSubtree(path, node);
        State = new StoreState(TreeEdit.Remove(State.Root, path, node), index);
        Hub.Publish(removal, removed: node as DirectoryNode);
        return new V2WriteResult.Done(removal);
    }

    private V2WriteResult.Refused Fail(V2StoreError error, StoreCounter counter)
    {
        Counters.Increment(counter);
        return new V2WriteResult.Refused(error);
    }

    private static V2StoreError RootIsReadOnly(ulong index) => Error(V2StoreErrorCode.RootIsReadOnly, KeyPath.Root, index);

    private static V2StoreError Error(V2StoreErrorCode code, KeyPath path, ulong index) => new(code, path.Span, index);

    /// <summary>Pads the index to 20 digits, so that byte order equals creation order.</summary>
    private static byte[] InOrderName(ulong index) =>
        Encoding.ASCII.GetBytes(index.ToString("D20", CultureInfo.InvariantCulture));

    private static StoreState InitialState()
    {
        var children = NodeMap.Empty.With(Directory(KeySpaces.Cluster, NodeMap.Empty)).With(Directory(KeySpaces.Client, NodeMap.Empty));
        return new StoreState(Directory(KeyPath.Root, children), Index: 0);

        static DirectoryNode Directory(KeyPath path, NodeMap children) =>
            new(path.Name.ToArray(), children, path.IsRoot ? 0 : path.Span.Length, expirationNs: 0, createdIndex: 0, modifiedIndex: 0);
    }
}
