using Netcd.Disk.Files;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>The parts of the file that a commit is about to read. It announces them to the system a few reads ahead.</summary>
/// <remarks>Otherwise each read would wait for the disk, and the kernel would mistake two neighbours for the start of a scan.</remarks>
internal sealed class ReadPlan(IFile file)
{
    /// <summary>Reading a gap of this size costs less than another operation.</summary>
    private const int GapBytesMax = 8 * 1024;

    /// <summary>Linux may cut a longer announcement short.</summary>
    private const int RangeBytesMax = 128 * 1024;

    /// <summary>A sync of the WAL waits behind what is announced.</summary>
    private const int AheadRangesMax = 8, AheadBytesMax = 256 * 1024;

    private readonly List<(long Start, long End)> _ranges = [];
    private int _current;
    private int _announced;

    /// <summary>Adds a read. They must happen in the same order, but may be skipped.</summary>
    public void Add(long start, long end)
    {
        if (_ranges is [.., var last] && start - last.End is >= 0 and <= GapBytesMax && end - last.Start <= RangeBytesMax)
        {
            _ranges[^1] = (last.Start, end);
        }
        else
        {
            _ranges.Add((start, end));
        }
    }

    /// <summary>Call it before each read, also one that is not planned.</summary>
    public void OnRead(long offset)
    {
        for (var range = _current; range < Math.Min(_announced + 1, _ranges.Count); range++)
        {
            if (offset >= _ranges[range].Start && offset < _ranges[range].End)
            {
                _current = range;
                break;
            }
        }

        var aheadBytes = 0L;
        for (var range = _current; range < Math.Min(_current + AheadRangesMax, _ranges.Count) && aheadBytes < AheadBytesMax; range++)
        {
            var (start, end) = _ranges[range];
            aheadBytes += end - start;
            if (range >= _announced)
            {
                file.Prefetch(start, (int)(end - start));
                _announced = range + 1;
            }
        }
    }
}
