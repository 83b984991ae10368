using Netcd.Disk.Files;

namespace Netcd.Disk.Reading;

/// <summary>A point-in-time view of a WAL segment that a member may still be writing to.</summary>
/// <remarks>
/// The WAL is append-only, so everything up to the last byte written at that time is unchanged. Later data reads as zeros. Otherwise a
/// reader could find a gap and then records after it, which looks like corruption.
/// </remarks>
internal sealed class FrozenSegmentView : IFile
{
    private const int ChunkBytes = 1024 * 1024;

    private readonly IFile _file;
    private readonly long _end;

    /// <param name="file">The segment, which is closed with this view.</param>
    public FrozenSegmentView(IFile file)
    {
        _file = file;
        Length = file.Length;
        _end = FindEnd();
        if (file.Length > Length) // The write that has extended the file may begin before the old length.
        {
            Length = file.Length;
            _end = FindEnd();
        }
    }

    public string Path
    {
        get => _file.Path;
        set => _file.Path = value;
    }

    public long Length { get; }

    public int Read(long offset, Span<byte> buffer)
    {
        var count = (int)Math.Clamp(Length - offset, 0, buffer.Length);
        var written = (int)Math.Clamp(_end - offset, 0, count);
        var read = written == 0 ? 0 : _file.Read(offset, buffer[..written]);
        buffer[read..count].Clear();
        return count;
    }

    public void Write(long offset, ReadOnlySpan<byte> data) => throw new NotSupportedException();

    public void SetLength(long length) => throw new NotSupportedException();

    public void Sync() => throw new NotSupportedException();

    public bool TryLock() => throw new NotSupportedException();

    public void Dispose() => _file.Dispose();

    /// <summary>Returns the offset after the last non-zero byte. Scans backwards, so that concurrent writes are not partly seen.</summary>
    private long FindEnd()
    {
        var chunk = new byte[(int)Math.Min(ChunkBytes, Length)];
        for (var end = Length; end > 0; end -= chunk.Length)
        {
            var start = Math.Max(0, end - chunk.Length);
            var count = _file.Read(start, chunk.AsSpan(0, (int)(end - start)));
            var last = chunk.AsSpan(0, count).LastIndexOfAnyExcept((byte)0);
            if (last >= 0)
            {
                return start + last + 1;
            }
        }

        return 0;
    }
}
