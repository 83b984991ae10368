using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Watching;
using Netcd.Platform;
using Netcd.Server.Scheduling;
using Netcd.Server.V3;

namespace Netcd.Api.V3.Concurrency;

/// <summary>Keeps the keys under one name in the order of their creation, and wakes the calls that a change concerns.</summary>
/// <remarks>Thread-safe: one task owns the state, and the other methods only post to it.</remarks>
internal sealed class ContenderQueue(MvccReader store, KeyRange keys, ResponseHeaders headers, IMemberThreads threads)
{
    /// <summary>A larger revision may concern thousands of names, and each reads its own keys faster than all the changes.</summary>
    private const int AppliedChangesMax = 1000;

    private readonly RevisionSignal _signal = new(threads);
    private readonly ConcurrentQueue<(QueueSubscriber Subscriber, bool IsAdded)> _posted = [];
    private readonly Dictionary<ByteString, Contender> _byKey = [];
    private readonly SortedSet<Contender> _ordered = new(Contender.Order);
    private readonly Dictionary<long, HashSet<QueueWaiter>> _waiters = []; // By create revision. Calls with one lease share a key.
    private readonly HashSet<ElectionObserver> _observers = [];
    private long _revision;
    private bool _needsLoad = true;
    private volatile bool _isClosed;
    private volatile StrongBox<Contender> _first = new();

    /// <summary>A key that was the first a moment ago. The default if there was none.</summary>
    public Contender First => _first.Value;

    /// <summary>Adds a subscriber. This member must have applied a waiter's key.</summary>
    public void Add(QueueSubscriber subscriber) => Post(subscriber, isAdded: true);

    public void Remove(QueueSubscriber subscriber) => Post(subscriber, isAdded: false);

    public void Close()
    {
        _isClosed = true;
        _signal.Notify();
    }

    /// <summary>Follows the store until the queue is closed.</summary>
    /// <param name="feedBytesMax">The limit for changes that wait to be processed. Beyond it, all keys are read again.</param>
    public async Task RunAsync(long feedBytesMax)
    {
        using var feed = new ChangeFeed(store, feedBytesMax, _signal.Notify);
        feed.Subscribe(keys);
        try
        {
            var auth = store.Auth;
            for (var changed = _signal.Next; !_isClosed; changed = _signal.Next)
            {
                var posted = _posted.Count; // Count first: the keys of these waiters are then in the feed or the store.
                using (var batch = feed.Take())
                {
                    await CatchUpAsync(batch);
                }

                for (; posted > 0 && _posted.TryDequeue(out var post); posted--)
                {
                    await RunQueue.LeaveAsync(when: RunQueue.IsSliceOver);
                    await RegisterAsync(post.Subscriber, post.IsAdded);
                }

                if (Interlocked.Exchange(ref auth, store.Auth) != auth)
                {
                    WakeAll();
                }

                await (_needsLoad ? Task.CompletedTask : changed);
            }
        }
        finally
        {
            feed.Unsubscribe(keys);
        }
    }

    private void Post(QueueSubscriber subscriber, bool isAdded)
    {
        _posted.Enqueue((subscriber, isAdded));
        _signal.Notify();
    }

    private async ValueTask CatchUpAsync(FeedBatch batch)
    {
        foreach (var changes in batch.Revisions)
        {
            _needsLoad |= changes.Count > AppliedChangesMax;
            if (!_needsLoad && changes[0].Record.Revision.Main > _revision)
            {
                await RunQueue.LeaveAsync(when: RunQueue.IsSliceOver);
                await ApplyAsync(changes);
            }
        }

        _revision = Math.Max(_revision, batch.Next - 1);
        if (_needsLoad || batch.FirstMissed is not null)
        {
            var byAge = new RangeRequest(keys) { Target = SortTarget.CreateRevision };
            await threads.SwitchFor(KvWorkEstimate.ForRead(store, byAge), CancellationToken.None);
            Load();
            await AnnounceAsync(_observers);
        }

        _first = new(_ordered.Min);
        Locate(_ordered.Min.CreateRevision);
    }

    private void Load()
    {
        var found = (V3Result.Found)store.Range(new RangeRequest(keys));
        (_revision, _needsLoad) = (found.Revision, false);
        _byKey.Clear();
        _ordered.Clear();
        foreach (var record in found.Keys)
        {
            Insert(Contender.Of(record));
        }

        foreach (var createRevision in _waiters.Keys)
        {
            Locate(createRevision);
        }
    }

    /// <summary>Applies the changes of one revision.</summary>
    private async ValueTask ApplyAsync(IReadOnlyList<MvccChange> changes)
    {
        _revision = changes[0].Record.Revision.Main;
        var (leader, isLeaderChanged) = (_ordered.Min, false);
        foreach (var (record, _) in changes.Where(change => keys.Contains(change.Record.Key)))
        {
            var contender = Contender.Of(record);
            isLeaderChanged |= contender.Key == leader.Key;
            if (!record.IsTombstone)
            {
                Insert(contender);
            }
            else if (_byKey.Remove(contender.Key, out var deleted))
            {
                _ordered.Remove(deleted);
                Locate(deleted.CreateRevision);
            }
        }

        if (isLeaderChanged || leader.Key is null)
        {
            await AnnounceAsync(_observers);
        }
    }

    private void Insert(Contender contender)
    {
        if (_byKey.TryAdd(contender.Key, contender))
        {
            _ordered.Add(contender);
        }
    }

    private async ValueTask RegisterAsync(QueueSubscriber subscriber, bool isAdded)
    {
        switch (subscriber)
        {
            case ElectionObserver observer when isAdded:
                _observers.Add(observer);
                await AnnounceAsync([observer]);
                break;
            case ElectionObserver observer:
                _observers.Remove(observer);
                break;
            case QueueWaiter waiter when isAdded:
                _waiters.TryAdd(waiter.Contender.CreateRevision, []);
                _waiters[waiter.Contender.CreateRevision].Add(waiter);
                Locate(waiter);
                break;
            case QueueWaiter { Contender.CreateRevision: var createRevision } waiter:
                if (_waiters[createRevision].Remove(waiter) && _waiters[createRevision].Count == 0)
                {
                    _waiters.Remove(createRevision);
                }

                break;
        }
    }

    /// <summary>Updates the position of the waiters whose key has a create revision.</summary>
    private void Locate(long createRevision)
    {
        foreach (var waiter in _waiters.GetValueOrDefault(createRevision) ?? [])
        {
            Locate(waiter);
        }
    }

    private void Locate(QueueWaiter waiter) => waiter.MoveTo(
        !_ordered.Contains(waiter.Contender) ? QueuePosition.Gone
        : _ordered.Min.CreateRevision == waiter.Contender.CreateRevision ? QueuePosition.First
        : QueuePosition.Behind);

    /// <summary>Offers the first key, as of the queue's revision.</summary>
    private async ValueTask AnnounceAsync(HashSet<ElectionObserver> observers)
    {
        if (observers.Count == 0 || _ordered.Count == 0)
        {
            return;
        }

        using var values = store.PinValues();
        var read = store.Range(new RangeRequest(KeyRange.Of(_ordered.Min.Key.Memory)) { Revision = _revision });
        if (read is not V3Result.Found { Keys: [var leader] })
        {
            _needsLoad = true; // The revision has been compacted.
            return;
        }

        Messages.KeyValue value;
        try
        {
            value = await ContenderKeys.ReadAsync(leader, threads);
        }
        catch (Server.State.ValueUnavailableException)
        {
            return; // It is logged. The queue must go on, so that the next leader is announced.
        }

        var response = new Messages.LeaderResponse { Header = headers.At(_revision), Kv = value };
        foreach (var observer in observers)
        {
            observer.Offer(response);
        }
    }

    private void WakeAll()
    {
        foreach (var subscriber in _waiters.Values.SelectMany(static waiters => waiters).Concat<QueueSubscriber>(_observers))
        {
            subscriber.Wake();
        }
    }
}
