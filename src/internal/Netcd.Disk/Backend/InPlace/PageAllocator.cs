using System.Numerics;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>A bitmap of the used pages. It hands out the lowest free ones, so that the end of the file empties. Not thread-safe.</summary>
internal sealed class PageAllocator
{
    private const int WordBits = 64;
    private const int MetaPages = 2;

    /// <summary>By length: no run of that many free pages starts below this page. Longer runs share the last hint.</summary>
    private readonly long[] _hints = new long[64];
    private ulong[] _used = new ulong[16];

    public PageAllocator() => Mark(first: 0, MetaPages);

    public long UsedPages { get; private set; }

    /// <summary>Returns the page after the last used one.</summary>
    public long FindEnd()
    {
        var word = _used.AsSpan().LastIndexOfAnyExcept(0UL);
        return ((word + 1L) * WordBits) - BitOperations.LeadingZeroCount(_used[word]);
    }

    /// <summary>Returns the first page of the lowest run of free pages.</summary>
    public long Find(int pages)
    {
        var size = Math.Min(pages, _hints.Length - 1);
        var start = FindNext(_hints[size], isUsed: false);
        var isHintSet = false;
        while (true)
        {
            var end = FindNext(start, isUsed: true);
            if (!isHintSet && end - start >= size)
            {
                _hints[size] = start;
                isHintSet = true;
            }

            if (end - start >= pages)
            {
                return start;
            }

            start = FindNext(end, isUsed: false);
        }
    }

    /// <summary>Lists the runs of free pages below the last used one.</summary>
    public IEnumerable<(long First, long End)> ListFreeRuns()
    {
        for (var first = FindNext(page: 0, isUsed: false); FindNext(first, isUsed: true) is < long.MaxValue and var end;)
        {
            yield return (first, end);
            first = FindNext(end, isUsed: false);
        }
    }

    /// <summary>Marks free pages as used.</summary>
    public void Mark(long first, int pages) => Invariant.Holds(TryMark(first, pages));

    /// <summary>Marks pages as used. Returns false if one of them was used already.</summary>
    public bool TryMark(long first, int pages)
    {
        if ((first + pages) / WordBits >= _used.Length)
        {
            Array.Resize(ref _used, (int)((first + pages) / WordBits * 3 / 2) + 1);
        }

        var wasFree = true;
        for (var page = first; page < first + pages; page++)
        {
            wasFree &= (_used[page / WordBits] & BitOf(page)) == 0;
            _used[page / WordBits] |= BitOf(page);
        }

        UsedPages += pages;
        return wasFree;
    }

    public void Free(IEnumerable<(long First, int Pages)> runs)
    {
        foreach (var (first, pages) in runs)
        {
            for (var page = first; page < first + pages; page++)
            {
                Invariant.Holds(page >= MetaPages);
                Invariant.Holds((_used[page / WordBits] & BitOf(page)) != 0);
                _used[page / WordBits] &= ~BitOf(page);
            }

            UsedPages -= pages;
        }

        Array.Clear(_hints);
    }

    private static ulong BitOf(long page) => 1UL << (int)(page % WordBits);

    /// <summary>Returns the first page from one on that is used, or free. The greatest number stands for none.</summary>
    private long FindNext(long page, bool isUsed)
    {
        var word = (int)(page / WordBits);
        var skipped = isUsed ? 0 : ulong.MaxValue;
        if (word >= _used.Length)
        {
            return isUsed ? long.MaxValue : page;
        }

        var bits = (_used[word] ^ skipped) & ~(BitOf(page) - 1);
        if (bits == 0)
        {
            var distance = _used.AsSpan(word + 1).IndexOfAnyExcept(skipped);
            if (distance < 0)
            {
                return isUsed ? long.MaxValue : (long)_used.Length * WordBits;
            }

            word += 1 + distance;
            bits = _used[word] ^ skipped;
        }

        return ((long)word * WordBits) + BitOperations.TrailingZeroCount(bits);
    }
}
