using System.Collections;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Watching;

/// <summary>The changes of a huge revision, in 12 bytes each. A deletion of all keys must fit into the heap beside a full store.</summary>
/// <remarks>It keeps the blocks of its records alive. Immutable once it is published.</remarks>
internal sealed class PackedChanges(int capacity, ValueReader values) : IReadOnlyList<MvccChange>
{
    private const int NoBlock = -1;

    private readonly List<long[]> _blocks = [];
    private readonly Dictionary<long[], int> _blockNumbers = [];

    // For each change, its record and the previous one.
    private readonly int[] _blockOf = new int[2 * capacity];
    private readonly ushort[] _startOf = new ushort[2 * capacity];

    public int Count { get; private set; }

    public MvccChange this[int index] => new(At(2 * index), _blockOf[(2 * index) + 1] == NoBlock ? null : At((2 * index) + 1));

    public void Add(KeyRecord record, KeyRecord? previous)
    {
        Set(2 * Count, record);
        Set((2 * Count) + 1, previous);
        Count++;
    }

    public IEnumerator<MvccChange> GetEnumerator() => Enumerable.Range(0, Count).Select(index => this[index]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private KeyRecord At(int slot) => new(_blocks[_blockOf[slot]], _startOf[slot], values);

    private void Set(int slot, KeyRecord? record)
    {
        if (record is not var (words, start, _))
        {
            _blockOf[slot] = NoBlock;
            return;
        }

        if (_blockNumbers.TryAdd(words, _blocks.Count))
        {
            _blocks.Add(words);
        }

        _blockOf[slot] = _blockNumbers[words];
        _startOf[slot] = checked((ushort)start);
    }
}
