namespace Netcd.Disk.Files;

/// <summary>Reads the pages that the device cannot as garbage, so that a reader skips them like other damage. For one thread.</summary>
/// <remarks>They do not read as zeros, which would look like the end of a log.</remarks>
internal sealed class TolerantFile(IFile file) : IFile
{
    private const int PageBytes = 4096;

    private readonly HashSet<long> _unreadable = []; // A device may take seconds to fail, so each is tried once.

    /// <summary>The offset after the last unreadable page that a read has met; 0 if none has.</summary>
    public long UnreadableEnd { get; private set; }

    public string Path
    {
        get => file.Path;
        set => file.Path = value;
    }

    public long Length => file.Length;

    /// <summary>Reads a part of a file, or less at its end.</summary>
    public static byte[] ReadPart(IFile file, long start, long bytesMax)
    {
        var bytes = new byte[Math.Clamp(file.Length - start, 0, bytesMax)];
#pragma warning disable CA2000 // The caller owns the file.
        _ = new TolerantFile(file).Read(start, bytes);
#pragma warning restore CA2000
        return bytes;
    }

    public int Read(long offset, Span<byte> buffer)
    {
        if (offset >= UnreadableEnd && TryRead(offset, buffer) is { } count)
        {
            return count;
        }

        var end = Math.Clamp(Length, offset, offset + buffer.Length);
        for (var at = offset; at < end; at += PageBytes - (at % PageBytes))
        {
            var pageEnd = at - (at % PageBytes) + PageBytes;
            var part = buffer[(int)(at - offset)..(int)(Math.Min(end, pageEnd) - offset)];
            if (_unreadable.Contains(pageEnd) || TryRead(at, part) != part.Length)
            {
                part.Fill(byte.MaxValue);
                _unreadable.Add(pageEnd);
                UnreadableEnd = Math.Max(UnreadableEnd, pageEnd);
            }
        }

        return (int)(end - offset);
    }

    public void Write(long offset, ReadOnlySpan<byte> data) => throw new NotSupportedException();

    public void SetLength(long length) => throw new NotSupportedException();

    public void Sync() => throw new NotSupportedException();

    public bool TryLock() => throw new NotSupportedException();

    public void Dispose() => file.Dispose();

    private int? TryRead(long offset, Span<byte> buffer)
    {
        try
        {
            return file.Read(offset, buffer);
        }
        catch (DiskFailedException failure) when (failure.Error == DiskError.InputOutput)
        {
            return null;
        }
    }
}
