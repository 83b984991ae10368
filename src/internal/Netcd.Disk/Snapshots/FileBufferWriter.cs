using System.Buffers;
using System.Diagnostics;
using Netcd.Disk.Files;
using Netcd.Platform;
using Netcd.Wire;

namespace Netcd.Disk.Snapshots;

/// <summary>Streams data to a file, and limits the amount of unsynced data.</summary>
/// <remarks>A file system may make the WAL's fsync wait for all unsynced data. Syncing in small chunks keeps that wait short.</remarks>
internal sealed class FileBufferWriter(IFile file, long offset) : IBufferWriter<byte>
{
    private const int BufferBytes = 256 * 1024;
    private const int UnsyncedBytesMax = 1024 * 1024;

    private readonly long _start = offset;
    private byte[] _buffer = new byte[BufferBytes];
    private int _count;
    private long _offset = offset;
    private long _unsyncedBytes;

    /// <summary>Whether <see cref="Crc"/> is computed.</summary>
    public bool HasCrc { get; init; }

    /// <summary>Whether the disk works beside the writer, without syncs. It suits a large file where no client waits for a WAL.</summary>
    public bool WritesBehind { get; init; }

    /// <summary>Gets the offset, the buffer and the length of each write, once that has returned.</summary>
    public Action<long, byte[], int>? OnWritten { get; init; }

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
        if (WritesBehind && _unsyncedBytes >= SystemFiles.WriteBehindBytes)
        {
            // Writing to a page that is on its way to the device may wait for it.
            var end = _offset - (_offset % BufferBytes);
            file.WriteBehind(_offset - _unsyncedBytes, end);
            _unsyncedBytes = _offset - end;
        }
        else if (!WritesBehind && _unsyncedBytes >= UnsyncedBytesMax)
        {
            file.Sync();
            _unsyncedBytes = 0;
        }

        DiskTime += Stopwatch.GetElapsedTime(start);
        OnWritten?.Invoke(_offset - written.Length, _buffer, written.Length);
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
