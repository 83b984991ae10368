using Netcd.Disk.Files;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>Reads values for one thread. While they follow each other in the file, as for a hash, one system call serves many.</summary>
internal sealed class ReadAhead
{
    private const int WindowBytesMin = 8 * 1024;
    private const int WindowBytesMax = 64 * 1024;

    /// <summary>The unused end of a leaf and the elements of the next lie between two values.</summary>
    private const int GapBytesMax = 6 * 1024;

    private byte[]? _window;
    private long _tree;
    private long _windowOffset;
    private int _windowBytes;
    private long _lastEnd;
    private KeyTree.Position _position;

    [field: ThreadStatic]
    public static ReadAhead OfThisThread => field ??= new ReadAhead();

    /// <summary>The revision that was read last.</summary>
    public ref KeyTree.Position Position => ref _position;

    /// <summary>Fills a buffer. Returns false at the end of the file, or if it would have to wait and may not.</summary>
    /// <param name="file">The file.</param>
    /// <param name="tree">The <see cref="KeyTree.Id"/> that has the offset. What was read for another may be stale.</param>
    /// <param name="offset">The offset of the value.</param>
    /// <param name="value">The destination.</param>
    /// <param name="mayBlock">Whether to wait for the disk.</param>
    public bool TryRead(IFile file, long tree, long offset, Span<byte> value, bool mayBlock)
    {
        var isNext = tree == _tree && offset - _lastEnd is >= 0 and <= GapBytesMax;
        if (tree != _tree)
        {
            _tree = tree;
            _windowBytes = 0;
        }

        _lastEnd = offset + value.Length;
        if (offset < _windowOffset || _lastEnd > _windowOffset + _windowBytes)
        {
            var bytes = Math.Clamp(2 * Math.Max(_windowBytes, value.Length), WindowBytesMin, WindowBytesMax);
            _windowBytes = 0;

            // Only from the page cache: the kernel does its own reading ahead on the disk.
            if (!isNext || value.Length > bytes / 2 || !file.TryReadCached(offset, (_window ??= new byte[WindowBytesMax]).AsSpan(0, bytes)))
            {
                return mayBlock ? file.Read(offset, value) == value.Length : file.TryReadCached(offset, value);
            }

            _windowOffset = offset;
            _windowBytes = bytes;
        }

        _window.AsSpan((int)(offset - _windowOffset), value.Length).CopyTo(value);
        return true;
    }
}
