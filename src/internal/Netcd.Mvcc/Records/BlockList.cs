namespace Netcd.Mvcc.Records;

/// <summary>All blocks in revision order. An instance is append-only, so readers can keep using the one they have.</summary>
/// <remarks>The blocks lie in pages, which a changed copy shares with the original.</remarks>
internal sealed class BlockList
{
    private const int PageBlocks = 128;

    private readonly RecordBlock[][] _pages; // None is empty, and only the last has unused slots.
    private readonly int[] _starts; // The position of each page's first block.
    private int _count;

    private BlockList(RecordBlock[][] pages, int count)
    {
        _pages = pages;
        _count = count;
        _starts = new int[pages.Length];
        for (var page = 1; page < pages.Length; page++)
        {
            _starts[page] = _starts[page - 1] + pages[page - 1].Length;
        }
    }

    public static BlockList Empty => new([], count: 0);

    public int Count => Volatile.Read(ref _count);

    public RecordBlock this[int position]
    {
        get
        {
            var page = PageOf(position);
            return _pages[page][position - _starts[page]];
        }
    }

    /// <summary>Appends a block. Returns this list, or a larger copy if it is full. Driver thread only.</summary>
    public BlockList Append(RecordBlock last)
    {
        var isFull = _count == 0 || _count == _starts[^1] + _pages[^1].Length;
        var list = isFull ? new BlockList([.. _pages, new RecordBlock[PageBlocks]], _count) : this;
        list._pages[^1][_count - list._starts[^1]] = last;
        Volatile.Write(ref list._count, _count + 1);
        return list;
    }

    /// <summary>
    /// Returns a copy with some blocks replaced by <paramref name="replacement"/>, or removed if that is null. Driver thread only.
    /// </summary>
    public BlockList Replace(int position, int count, RecordBlock? replacement)
    {
        var first = Math.Max(PageOf(position) - 1, 0); // With the page before, so that small pages merge.
        var end = PageOf(position + count - 1) + 1;
        var blocks = _pages[first..end].SelectMany(static page => page).Take(_count - _starts[first]).ToList();
        blocks.RemoveRange(position - _starts[first], count);
        if (replacement is not null)
        {
            blocks.Insert(position - _starts[first], replacement);
        }

        RecordBlock[][] pages = [.. _pages.AsSpan(0, first), .. blocks.Chunk(PageBlocks), .. _pages.AsSpan(end)];
        return new BlockList(pages, _count - count + (replacement is null ? 0 : 1));
    }

    /// <summary>Returns the first block that may hold records of revision <paramref name="main"/> or later.</summary>
    public int Find(long main)
    {
        var (low, high) = (0, Count); // Find the last block that starts before the revision, since one revision can span blocks.
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (this[middle].FirstMain < main)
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

    private int PageOf(int position)
    {
        var found = _starts.AsSpan().BinarySearch(position);
        return found >= 0 ? found : ~found - 1;
    }
}
