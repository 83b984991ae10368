using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Netcd.Server.Stats;

namespace Netcd.Api.V3.Watching;

/// <summary>The watches of a stream: by ID, and by the keys that they are about.</summary>
internal sealed class WatchSet : IDisposable
{
    private readonly KeyCounts _counts;
    private readonly Dictionary<long, Watch> _byId = [];
    private readonly Dictionary<ReadOnlyMemory<byte>, List<Watch>> _ofOneKey = new(KeyBytes.Instance);
    private readonly Dictionary<ReadOnlyMemory<byte>, List<Watch>>.AlternateLookup<ReadOnlySpan<byte>> _byKey;
    private readonly List<Watch> _ofRanges = [];
    private readonly HashSet<Watch> _behind = [];
    private int _withPreviousCount;
    private long _nextId; // Never goes back, as in etcd.

    /// <param name="counts">Counts the watches of all streams.</param>
    public WatchSet(KeyCounts counts)
    {
        _counts = counts;
        _byKey = _ofOneKey.GetAlternateLookup<ReadOnlySpan<byte>>();
    }

    public IReadOnlyCollection<Watch> All => _byId.Values;

    /// <summary>The watches that still read their own history.</summary>
    public IReadOnlyCollection<Watch> Behind => _behind;

    public bool AnyWantsPrevious => _withPreviousCount > 0;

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
        _withPreviousCount += watch.WithPrevious ? 1 : 0;
        if (watch.IsBehind)
        {
            _behind.Add(watch);
        }

        var list = ListOf(watch);
        watch.Place = list.Count;
        list.Add(watch);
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
        _withPreviousCount -= watch.WithPrevious ? 1 : 0;
        MakeLive(watch); // No more history is read for it.
        var list = ListOf(watch);
        list[^1].Place = watch.Place;
        list[watch.Place] = list[^1];
        list.RemoveAt(list.Count - 1);
        if (watch.Keys.IsOneKey && list.Count == 0)
        {
            _ofOneKey.Remove(watch.Keys.Key);
        }

        return true;
    }

    /// <summary>Gives the watches that a key belongs to.</summary>
    public void Find(ReadOnlySpan<byte> key, Action<Watch> take)
    {
        if (_byKey.TryGetValue(key, out var ofKey))
        {
            ofKey.ForEach(take);
        }

        foreach (var watch in _ofRanges)
        {
            if (watch.Keys.Contains(key))
            {
                take(watch);
            }
        }
    }

    public void Dispose() => _counts.ChangeWatches(-_byId.Count);

    private List<Watch> ListOf(Watch watch) =>
        watch.Keys.IsOneKey ? CollectionsMarshal.GetValueRefOrAddDefault(_ofOneKey, watch.Keys.Key, out _) ??= new(capacity: 1) : _ofRanges;

    private sealed class KeyBytes
        : IEqualityComparer<ReadOnlyMemory<byte>>, IAlternateEqualityComparer<ReadOnlySpan<byte>, ReadOnlyMemory<byte>>
    {
        public static readonly KeyBytes Instance = new();

        public bool Equals(ReadOnlyMemory<byte> x, ReadOnlyMemory<byte> y) => x.Span.SequenceEqual(y.Span);

        public int GetHashCode(ReadOnlyMemory<byte> obj) => GetHashCode(obj.Span);

        public bool Equals(ReadOnlySpan<byte> alternate, ReadOnlyMemory<byte> other) => alternate.SequenceEqual(other.Span);

        public int GetHashCode(ReadOnlySpan<byte> alternate)
        {
            var hash = new HashCode();
            hash.AddBytes(alternate);
            return hash.ToHashCode();
        }

        public ReadOnlyMemory<byte> Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
    }
}
