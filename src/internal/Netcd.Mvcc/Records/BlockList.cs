namespace Netcd.Mvcc.Records;

/// <summary>All blocks in revision order. An instance is append-only, so readers can keep using the one they have.</summary>
internal sealed class BlockList
{
    private readonly RecordBlock[] _blocks;
    private int _count;

    private BlockList(RecordBlock[] blocks, int count)
    {
        _blocks = blocks;
        _count = count;
    }

    public static BlockList Empty => new([], count: 0);

    public int Count => Volatile.Read(ref _count);

    public RecordBlock this[int position] => _blocks[position];

    /// <summary>Appends a block. Returns this list, or a larger copy if it is full. Driver thread only.</summary>
    public BlockList Append(RecordBlock last)
    {
        var list = this;
        if (_count == _blocks.Length)
        {
            var longer = new RecordBlock[Math.Max(4, _count * 2)];
            _blocks.CopyTo(longer, 0);
            list = new BlockList(longer, _count);
        }

        list._blocks[_count] = last;
        Volatile.Write(ref list._count, _count + 1);
        return list;
    }

    /// <summary>
    /// Returns a copy with some blocks replaced by <paramref name="replacement"/>, or removed if that is null. Driver thread only.
    /// </summary>
    public BlockList Replace(int position, int count, RecordBlock? replacement)
    {
        RecordBlock[] replacements = replacement is null ? [] : [replacement];
        RecordBlock[] blocks =
            [.. _blocks.AsSpan(0, position), .. replacements, .. _blocks.AsSpan(position + count, _count - position - count)];
        return new BlockList(blocks, blocks.Length);
    }

    /// <summary>Returns the first block that may hold records of revision <paramref name="main"/> or later.</summary>
    public int Find(long main)
    {
        var (low, high) = (0, Count); // Find the last block that starts before the revision, since one revision can span blocks.
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_blocks[middle].FirstMain < main)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return Math.Max(low - 1, 0);
    }
}
