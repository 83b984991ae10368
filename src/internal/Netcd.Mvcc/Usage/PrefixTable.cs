namespace Netcd.Mvcc.Usage;

/// <summary>Finds the prefixes of a key among many, by one binary search. Immutable.</summary>
public sealed class PrefixTable
{
    /// <summary>The position of no prefix.</summary>
    public const int None = -1;

    private readonly PrefixCounter[] _counters;
    private readonly byte[][] _prefixes;
    private readonly int[] _parents;

    /// <param name="counters">One for each prefix. Another table may have had it before.</param>
    public PrefixTable(IEnumerable<PrefixCounter> counters)
    {
        var order = Comparer<byte[]>.Create(static (one, other) => one.AsSpan().SequenceCompareTo(other));
        _counters = [.. counters.OrderBy(static counter => counter.Prefix, order)];
        _prefixes = [.. _counters.Select(static counter => counter.Prefix)];
        _parents = new int[_prefixes.Length];
        for (var position = 0; position < _prefixes.Length; position++)
        {
            _parents[position] = Climb(position - 1, _prefixes[position]);
        }
    }

    /// <summary>The counters by position.</summary>
    public IReadOnlyList<PrefixCounter> Counters => _counters;

    /// <summary>Returns the position of the longest prefix of a key. <see cref="ParentOf"/> leads to the others.</summary>
    public int Find(ReadOnlySpan<byte> key)
    {
        var (low, high) = (0, _prefixes.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (key.SequenceCompareTo(_prefixes[middle]) >= 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return Climb(low - 1, key);
    }

    public int ParentOf(int position) => _parents[position];

    internal PrefixCounter CounterAt(int position) => _counters[position];

    /// <summary>Each prefix of a key is also one of the last entry that sorts before the key.</summary>
    private int Climb(int position, ReadOnlySpan<byte> key)
    {
        while (position != None && !key.StartsWith(_prefixes[position]))
        {
            position = _parents[position];
        }

        return position;
    }
}
