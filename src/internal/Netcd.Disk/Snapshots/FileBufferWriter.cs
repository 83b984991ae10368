using System.Buffers;
using System.Diagnostics;
using Netcd.Disk.Files;
using Netcd.Wire;

namespace Netcd.Disk.Snapshots;

/// <summary>Streams data to a file, and limits the amount of unsynced data.</summary>
/// <remarks>A file system may make the WAL's fsync wait for all unsynced data. Syncing in small chunks keeps that wait short.</remarks>
internal sealed class FileBufferWriter(IFile file, long offset, int unsyncedBytesMax = 1024 * 1024) : IBufferWriter<byte>
{
    private const int BufferBytes = 256 * 1024;

    private readonly long _start = offset;
    private byte[] _buffer = new byte[BufferBytes];
    private int _count;
    private long _offset = offset;
    private long _unsyncedBytes;

    /// <summary>Whether <see cref="Crc"/> is computed.</summary>
    public bool HasCrc { get; init; }

    /// <summary>The CRC of everything flushed so far.</summary>
    public uint Crc { get; private set; }

    /// <summary>The number of bytes flushed so far.</summary>
    public long Bytes => _offset - _start;

    /// <summary>The time spent on writes and fsyncs.</summary>
    public TimeSpan DiskTime { get; private set; }

    public void Advance(int count) => _count += count;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _buffer.AsMemory(_count);
    }

    public Span<byte> GetSpan(int sizeHint = 0)
    {
        Reserve(sizeHint);
        return _buffer.AsSpan(_count);
    }

    public void Flush()
    {
        var written = _buffer.AsSpan(0, _count);
        Crc = HasCrc ? Crc32C.Update(Crc, written) : 0;
        var start = Stopwatch.GetTimestamp();
        file.Write(_offset, written);
        _offset += _count;
        _unsyncedBytes += _count;
        _count = 0;
        if (_unsyncedBytes >= unsyncedBytesMax)
        {
            file.Sync();
            _unsyncedBytes = 0;
        }

        DiskTime += Stopwatch.GetElapsedTime(start);
    }

    private void Reserve(int sizeHint)
    {
        if (_buffer.Length - _count >= Math.Max(1, sizeHint))
        {
            return;
        }

        Flush();
        if (_buffer.Length < sizeHint)
        {
            _buffer = new byte[sizeHint];
        }
    }
}
