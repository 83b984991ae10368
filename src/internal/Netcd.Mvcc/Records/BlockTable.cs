using System.Runtime.CompilerServices;

namespace Netcd.Mvcc.Records;

/// <summary>Maps block IDs to blocks. IDs are never reused, so a stale address finds nothing.</summary>
/// <remarks>Written by the driver thread, readable from any thread.</remarks>
internal sealed class BlockTable
{
    private const int PageBits = 10;
    private const int PageBlocks = 1 << PageBits;

    private RecordBlock?[]?[] _pages = new RecordBlock?[]?[4];
    private int _lastPage;

    /// <summary>Returns null if the block was removed.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public RecordBlock? Find(int id) => Volatile.Read(ref _pages)[id >> PageBits]?[id & (PageBlocks - 1)];

    /// <param name="block">A block with a higher ID than all earlier ones.</param>
    public void Add(RecordBlock block)
    {
        _lastPage = block.Id >> PageBits;
        if (_lastPage == _pages.Length)
        {
            var longer = new RecordBlock?[]?[_pages.Length * 2];
            _pages.CopyTo(longer, 0);
            Volatile.Write(ref _pages, longer);
        }

        (_pages[_lastPage] ??= new RecordBlock?[PageBlocks])[block.Id & (PageBlocks - 1)] = block;
    }

    public void Remove(RecordBlock block)
    {
        var number = block.Id >> PageBits;
        if (_pages[number] is not { } page)
        {
            return;
        }

        page[block.Id & (PageBlocks - 1)] = null;
        if (number != _lastPage && Array.TrueForAll(page, static other => other is null))
        {
            _pages[number] = null;
        }
    }
}
