namespace Netcd.Disk.Files;

/// <summary>An open file. Offsets and lengths are in bytes. Disposing of it closes it and releases its lock.</summary>
/// <remarks>Thread-safe as long as written ranges do not overlap.</remarks>
public interface IFile : IDisposable
{
    /// <summary>The path, for messages. Set it when the file is renamed.</summary>
    string Path { get; set; }

    long Length { get; }

    /// <summary>Reads until the buffer is full or the file ends, and returns the number of bytes read.</summary>
    int Read(long offset, Span<byte> buffer);

    /// <summary>Fills the buffer if that needs no wait for the disk. Otherwise returns false, and <see cref="Read"/> must do it.</summary>
    bool TryReadCached(long offset, Span<byte> buffer) => Read(offset, buffer) == buffer.Length;

    /// <summary>Whether a byte is known to be in the page cache. Some file systems refuse every <see cref="TryReadCached"/>.</summary>
    bool IsCached(long offset) => false;

    /// <summary>Announces a read. The system then fetches only these bytes from the disk, instead of guessing what follows.</summary>
    void Prefetch(long offset, int bytes)
    {
    }

    /// <summary>Writes all data in one system call, extending the file as needed.</summary>
    void Write(long offset, ReadOnlySpan<byte> data);

    /// <summary>Writes data whose last pages of 4 KiB will be overwritten in small pieces.</summary>
    void WriteAhead(long offset, ReadOnlySpan<byte> data, int singlePages) => Write(offset, data);

    /// <inheritdoc cref="Platform.SystemFiles.WriteBehind"/>
    void WriteBehind(long start, long end)
    {
    }

    /// <summary>Truncates the file, or extends it with zeros.</summary>
    void SetLength(long length);

    /// <summary>Returns once the data and length are on disk (fdatasync).</summary>
    void Sync();

    /// <summary>Takes the exclusive locks of both etcd 2.3 (flock) and 3.4 (fcntl). Returns false if the file is already locked.</summary>
    bool TryLock();
}
