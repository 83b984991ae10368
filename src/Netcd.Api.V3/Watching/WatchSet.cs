using System.Diagnostics.CodeAnalysis;
using Netcd.Mvcc.Watching;
using Netcd.Server;
using Netcd.Server.Reads;
using Netcd.Server.Stats;

namespace Netcd.Api.V3.Watching;

/// <summary>The watches of a stream, by ID and by their keys, and the new revisions that wait for them.</summary>
internal sealed class WatchSet : IDisposable
{
    private readonly KeyCounts _counts;
    private readonly RevisionPulse _pulse;
    private readonly ChangeFeed _feed;
    private readonly Dictionary<long, Watch> _byId = [];
    private readonly RangeIndex<Watch> _byKeys = new();
    private readonly HashSet<Watch> _behind = [];
    private readonly List<HashSet<Watch>> _found = [];
    private long _nextId; // Never goes back, as in etcd.

    public WatchSet(V3Part member, V3Options options)
    {
        (_counts, _pulse) = (member.KeyCounts, member.NewPulse());
        _feed = new ChangeFeed(member.Revisions, options.WatchQueueBytesMax, _pulse.Beat);
    }

    public IReadOnlyCollection<Watch> All => _byId.Values;

    /// <summary>The watches that still read their own history.</summary>
    public IReadOnlyCollection<Watch> Behind => _behind;

    /// <summary>Ends when <see cref="TakeChanges"/> has more.</summary>
    public Task Changed => _pulse.Next;

    public FeedBatch TakeChanges() => _feed.Take();

    /// <summary>The lowest ID that was not given yet and is not in use.</summary>
    public long ChooseId()
    {
        while (_byId.ContainsKey(_nextId))
        {
            _nextId++;
        }

        return _nextId++;
    }

    public bool Contains(long id) => _byId.ContainsKey(id);

    public void Add(Watch watch)
    {
        _byId.Add(watch.Id, watch);
        _counts.ChangeWatches(1);
        if (_byKeys.Add(watch.Keys, watch))
        {
            _feed.Follow(watch.Keys);
        }
    }

    public void MakeBehind(Watch watch)
    {
        watch.IsBehind = true;
        _behind.Add(watch);
    }

    public void MakeLive(Watch watch)
    {
        watch.IsBehind = false;
        _behind.Remove(watch);
    }

    public bool TryRemove(long id, [NotNullWhen(true)] out Watch? watch)
    {
        if (!_byId.Remove(id, out watch))
        {
            return false;
        }

        _counts.ChangeWatches(-1);
        MakeLive(watch); // No more history is read for it.
        if (_byKeys.Remove(watch.Keys, watch))
        {
            _feed.Leave(watch.Keys);
        }

        return true;
    }

    /// <summary>The watches that a key belongs to, by their ranges; valid until the next call.</summary>
    public List<HashSet<Watch>> Find(ReadOnlySpan<byte> key)
    {
        _found.Clear();
        _byKeys.Find(key, _found);
        return _found;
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
