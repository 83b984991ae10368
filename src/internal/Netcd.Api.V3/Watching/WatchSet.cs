using System.Diagnostics.CodeAnalysis;
using Netcd.Http.Accepting;
using Netcd.Mvcc.Watching;
using Netcd.Server;
using Netcd.Server.Counters;
using Netcd.Server.V3;

namespace Netcd.Api.V3.Watching;

/// <summary>The watches of a stream, indexed by ID and by key range, and the queue of new revisions for them.</summary>
internal sealed class WatchSet : IDisposable
{
    private readonly MvccCounters _counters;
    private readonly RevisionSignal _signal;
    private readonly IConnectionMemory? _memory;
    private readonly ChangeFeed _feed;
    private readonly Dictionary<long, V3Watch> _byId = [];
    private readonly IntervalTree<V3Watch> _byKeys = new();
    private readonly HashSet<V3Watch> _unsynced = [];
    private long _nextId; // Never decreases, as in etcd.

    public WatchSet(Member member, V3Options options, IConnectionMemory? memory)
    {
        _memory = memory;
        (_counters, _signal) = (member.V3.MvccCounters, member.V3.CreateWatchSignal());
        _feed = new ChangeFeed(member.V3.Store, options.WatchQueueBytesMax, _signal.Notify) { MayGrow = member.Heap.HasMemoryToSpare };
        Matcher = new WatchMatcher(_byKeys);
    }

    public WatchMatcher Matcher { get; }

    public IReadOnlyCollection<V3Watch> All => _byId.Values;

    /// <summary>The watches that are still catching up from history.</summary>
    public IReadOnlyCollection<V3Watch> Unsynced => _unsynced;

    /// <summary>Completes when <see cref="TakeChanges"/> has new changes, and at <see cref="Wake"/>.</summary>
    public Task Changed => _signal.Next;

    /// <summary>Any thread.</summary>
    public void Wake() => _signal.Notify();

    public FeedBatch TakeChanges() => _feed.Take();

    /// <inheritdoc cref="ChangeFeed.PinValues"/>
    public IDisposable PinValues() => _feed.PinValues();

    /// <summary>Lets the store see whether the client reads.</summary>
    public void ReportProgressBy(Func<long> countSentBytes) => _feed.CountSentBytes = countSentBytes;

    /// <summary>Returns the next automatic watch ID, skipping IDs that are in use.</summary>
    public long AllocateId()
    {
        while (_byId.ContainsKey(_nextId))
        {
            _nextId++;
        }

        return _nextId++;
    }

    public bool Contains(long id) => _byId.ContainsKey(id);

    /// <summary>Returns false if the connection gets no memory for it.</summary>
    public bool TryAdd(V3Watch watch)
    {
        if (_memory?.TryAdd(watch.MemoryBytes) == false)
        {
            return false;
        }

        _byId.Add(watch.Id, watch);
        _counters.AddWatches(1);
        if (_byKeys.Add(watch.Keys, watch))
        {
            _feed.Subscribe(watch.Keys);
        }

        return true;
    }

    public void MarkUnsynced(V3Watch watch)
    {
        watch.IsUnsynced = true;
        _unsynced.Add(watch);
    }

    /// <summary>Sends the watches that have missed changes to the history. The others stay synced, so no compaction ends them.</summary>
    public void MarkMissed(FeedBatch batch)
    {
        if (batch.FirstDropped is { } dropped) // It precedes all that were missed.
        {
            foreach (var watch in _byId.Values)
            {
                if (_feed.HasChangedSince(watch.Keys, dropped))
                {
                    Mark(watch, dropped);
                }
            }
        }

        if (batch.MissedRanges is { } ranges)
        {
            foreach (var (range, missed) in ranges)
            {
                if (_byKeys.Search(range.Keys) is { } watches)
                {
                    foreach (var watch in watches)
                    {
                        Mark(watch, missed);
                    }
                }
            }
        }
        else if (batch.FirstMissed is { } missed && missed < batch.Next)
        {
            foreach (var watch in _byId.Values)
            {
                Mark(watch, missed);
            }
        }

        void Mark(V3Watch watch, long missed)
        {
            if (!watch.IsUnsynced && watch.NextRevision < batch.Next)
            {
                watch.NextRevision = Math.Max(watch.NextRevision, missed);
                MarkUnsynced(watch);
            }
        }
    }

    public void MarkSynced(V3Watch watch)
    {
        watch.IsUnsynced = false;
        _unsynced.Remove(watch);
    }

    public bool TryRemove(long id, [NotNullWhen(true)] out V3Watch? watch)
    {
        if (!_byId.Remove(id, out watch))
        {
            return false;
        }

        _counters.AddWatches(-1);
        _memory?.Remove(watch.MemoryBytes);
        watch.Owner.Requester.EndWatch();
        MarkSynced(watch); // Stop reading history for it.
        if (_byKeys.Remove(watch.Keys, watch))
        {
            _feed.Unsubscribe(watch.Keys);
        }

        return true;
    }

    public void Dispose()
    {
        foreach (var id in _byId.Keys)
        {
            TryRemove(id, out _);
        }

        _feed.Dispose();
    }
}
