namespace Netcd.Simulation.Checks.V3;

/// <summary>The reference history of v3 changes by revision, as reported by the first member that applied each.</summary>
internal sealed class V3ReferenceHistory
{
    private readonly List<IReadOnlyList<V3KeyState>> _changes = [[], []]; // By revision. The first change has revision 2.
    private readonly SortedDictionary<string, List<V3KeyState>> _byKey = new(StringComparer.Ordinal);

    /// <summary>The newest revision of any member.</summary>
    public long Last => _changes.Count - 1;

    /// <summary>The highest compacted revision of any member.</summary>
    public long Compacted { get; private set; } = -1;

    public void RecordCompaction(long revision) => Compacted = Math.Max(Compacted, revision);

    /// <summary>Returns the changes of a revision, in order.</summary>
    public IReadOnlyList<V3KeyState> At(long revision) => revision < _changes.Count ? _changes[(int)revision] : [];

    /// <summary>Records or verifies a member's changes at a revision.</summary>
    /// <param name="revision">The revision.</param>
    /// <param name="changes">The changes that the member has.</param>
    /// <param name="isComplete">Whether it has all of them. A compaction keeps only those still needed.</param>
    /// <param name="by">The member's name.</param>
    public void Add(long revision, IReadOnlyList<V3KeyState> changes, bool isComplete, string by)
    {
        if (revision <= Last)
        {
            if (isComplete ? !changes.SequenceEqual(At(revision)) : changes.Except(At(revision)).Any())
            {
                throw new SimulationFailedException(
                    Rule.SameEvents, $"{by} has {Text(changes)} at revision {revision}, where another member has {Text(At(revision))}");
            }

            return;
        }

        if (revision != Last + 1)
        {
            throw new SimulationFailedException(Rule.SameEvents, $"{by} has revision {revision}, and nobody had {Last + 1}");
        }

        _changes.Add(changes);
        foreach (var change in changes)
        {
            if (!_byKey.TryGetValue(change.Key, out var ofKey))
            {
                _byKey.Add(change.Key, ofKey = []);
            }

            ofKey.Add(change);
        }
    }

    /// <summary>Returns a key at a revision, or null if it does not exist there.</summary>
    public V3KeyState? Find(string key, long revision) => _byKey.TryGetValue(key, out var changes)
        && changes.FindLast(change => change.Modified <= revision) is { IsDeletion: false } found ? found : null;

    /// <summary>Returns all keys at a revision.</summary>
    public IEnumerable<V3KeyState> KeysAt(long revision) => _byKey.Keys.Select(key => Find(key, revision)).OfType<V3KeyState>();

    public static string Text(IEnumerable<V3KeyState?> keys) => $"[{string.Join(", ", keys)}]";
}
