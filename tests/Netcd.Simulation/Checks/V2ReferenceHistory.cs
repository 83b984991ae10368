using Netcd.Store.V2;

namespace Netcd.Simulation.Checks;

/// <summary>The reference history of v2 events in index order, as reported by the first member that applied each.</summary>
internal sealed class V2ReferenceHistory
{
    private readonly List<V2EventRecord?> _events = [null]; // By index.
    private readonly Dictionary<KeyPath, List<V2EventRecord>> _byKey = [];

    public ulong LastIndex => (ulong)_events.Count - 1;

    public V2EventRecord? At(ulong index) => index < (ulong)_events.Count ? _events[(int)index] : null;

    /// <summary>Records an event. Returns true if no member has reported it before.</summary>
    public bool Add(V2EventRecord seen, string by)
    {
        while ((ulong)_events.Count <= seen.Index)
        {
            _events.Add(null);
        }

        if (_events[(int)seen.Index] is { } known)
        {
            return known == seen
                ? false
                : throw new SimulationFailedException(Rule.SameEvents, $"{by} applied {seen} where another member applied {known}");
        }

        _events[(int)seen.Index] = seen;
        if (!_byKey.TryGetValue(seen.Key, out var ofKey))
        {
            _byKey.Add(seen.Key, ofKey = []);
        }

        var position = ofKey.Count;
        while (position > 0 && ofKey[position - 1].Index > seen.Index)
        {
            position--;
        }

        ofKey.Insert(position, seen);
        return true;
    }

    /// <summary>All keys that ever had an event.</summary>
    public IEnumerable<KeyPath> Keys => _byKey.Keys;

    /// <summary>Returns the last event of a key up to an index, or null if there is none.</summary>
    public V2EventRecord? Last(KeyPath key, ulong index)
    {
        if (!_byKey.TryGetValue(key, out var ofKey))
        {
            return null;
        }

        for (var i = ofKey.Count - 1; i >= 0; i--)
        {
            if (ofKey[i].Index <= index)
            {
                return ofKey[i];
            }
        }

        return null;
    }

    /// <summary>Returns the state of a key at an index, or null if it does not exist there.</summary>
    public V2EventRecord? NodeAt(KeyPath key, ulong index) => Last(key, index) is { IsRemoval: false } node ? node : null;
}
