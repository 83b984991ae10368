using Netcd.Mvcc;
using Netcd.Mvcc.Records;

namespace Netcd.Simulation.Checks.V3;

/// <summary>Checks the v3 state of members: the same changes at the same revisions, and the same <c>HashKV</c>.</summary>
internal sealed class RevisionChecks(V3ReferenceHistory history)
{
    private readonly Dictionary<(long Revision, long Compacted), (uint Hash, string By)> _hashes = [];
    private readonly Dictionary<int, (long Revision, long Compacted)> _seen = []; // By host.

    public void OnStart(int host) => _seen.Remove(host);

    /// <summary>Records and checks a member's new revisions.</summary>
    public void Observe(int host, string name, MvccReader keys)
    {
        var seen = _seen.GetValueOrDefault(host, (Revision: 1, Compacted: -1));
        var current = (keys.CurrentRevision, keys.CompactedRevision);
        if (current == seen)
        {
            return;
        }

        _seen[host] = current;
        history.RecordCompaction(keys.CompactedRevision);
        RecordChanges(name, keys, seen.Revision + 1, keys.CurrentRevision);
        var hash = keys.Hash(revision: 0, out _)!.Value.Hash; // The newest revision is never compacted.
        if (!_hashes.TryAdd(current, (hash, name)) && _hashes[current] is var known && known.Hash != hash)
        {
            throw new SimulationFailedException(
                Rule.EqualStores, $"at revision {current.CurrentRevision}, compacted at {current.CompactedRevision}, {name} has the "
                    + $"hash {hash} and {known.By} {known.Hash}");
        }
    }

    /// <summary>
    /// Creates the check for a forced new cluster started from a copy of a directory: it must have every revision of the original.
    /// </summary>
    public Action<MvccReader> CreateCopyCheck(int host, string name)
    {
        var last = _seen.GetValueOrDefault(host, (Revision: 1, Compacted: -1)).Revision;
        return copy =>
        {
            if (copy.CurrentRevision < last)
            {
                throw new SimulationFailedException(
                    Rule.AcknowledgedWritesAreOnDisk,
                    $"{name} had revision {last} when its directory was copied; a forced new cluster from the copy is "
                        + $"at {copy.CurrentRevision}");
            }

            RecordChanges($"a copy of {name}", copy, from: 2, last);
        };
    }

    /// <summary>Reads the stored records directly, because they still include changes that were just compacted.</summary>
    private void RecordChanges(string name, MvccReader keys, long from, long to)
    {
        var changes = new List<V3KeyState>();
        foreach (var record in new RecordCursor(keys.Data.Log.Blocks, from, to))
        {
            if (changes.Count > 0 && changes[0].Modified != record.Revision.Main)
            {
                Add();
            }

            changes.Add(V3KeyState.Of(record));
        }

        if (changes.Count > 0)
        {
            Add();
        }

        void Add()
        {
            history.Add(changes[0].Modified, [.. changes], isComplete: changes[0].Modified > keys.CompactedRevision, name);
            changes.Clear();
        }
    }
}
