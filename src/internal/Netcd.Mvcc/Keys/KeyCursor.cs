using System.Runtime.CompilerServices;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Keys;

/// <summary>
/// Iterates over the newest record of each key, from a start key on. Sees each leaf as it is when the cursor reaches it. Any thread.
/// </summary>
internal ref struct KeyCursor
{
    private readonly RecordLog _log;
    private readonly KeyBranch[] _branches;
    private readonly long? _liveAt;
    private int _branch;
    private int _leaf;
    private int _slot;
    private int _count;
    private Slots _slots;

    /// <param name="index">The index.</param>
    /// <param name="from">The start key.</param>
    /// <param name="liveAt">If set, the cursor may skip keys that do not exist at this revision.</param>
    public KeyCursor(KeyIndex index, ReadOnlySpan<byte> from, long? liveAt = null)
    {
        _liveAt = liveAt;
        _log = index.Log;
        _branches = index.Branches;
        _branch = KeyIndexNode.Find(_branches, from);
        _leaf = KeyIndexNode.Find(_branches[_branch].Leaves, from);
        _count = _branches[_branch].Leaves[_leaf].CopyTo(_slots);
        _slot = index.Search(_slots[.._count], from, out _) - 1;
    }

    /// <summary>The newest record of the current key.</summary>
    public readonly KeyRecord Current => _log.At(_slots[_slot]);

    /// <summary>The position of the current key. Driver thread only.</summary>
    public readonly KeyPosition Position => new(_branch, _leaf, _slot, IsFound: true);

    /// <summary>At the start of a leaf, loads all of its keys into the processor's cache. Their cache misses then overlap.</summary>
    public readonly void PrefetchLeaf()
    {
        if (_slot == 0)
        {
            _log.Prefetch(_slots[.._count]);
        }
    }

    public bool MoveNext()
    {
        _slot++;
        while (_slot >= _count)
        {
            if (++_leaf == _branches[_branch].Leaves.Length)
            {
                if (_branch + 1 == _branches.Length)
                {
                    _leaf--;
                    return false;
                }

                _branch++;
                _leaf = 0;
            }

            var leaf = _branches[_branch].Leaves[_leaf];
            _count = _liveAt is { } revision && leaf.LiveKeysAt(revision) == 0 ? 0 : leaf.CopyTo(_slots);
            _slot = 0;
        }

        return true;
    }

    [InlineArray(KeyLeaf.Capacity)]
    private struct Slots
    {
        private long _first;
    }
}
