using System.Buffers;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>The pages that one commit writes and frees. It writes only to pages that the last commit does not use.</summary>
internal sealed class PageBatch(IFile file, PageAllocator allocator, int pageBytes) : IBoltPages, IDisposable
{
    private const int BufferBytes = 256 * 1024;

    /// <summary>A file system may make the WAL's fsync wait for all unsynced data.</summary>
    private const int UnsyncedBytesMax = 2 << 20;

    private readonly List<(long First, int Pages)> _written = [];
    private readonly List<(long First, int Pages)> _freed = [];
    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
    private long _bufferOffset;
    private int _bufferedBytes;
    private long _unsyncedBytes;
    private bool _hasFreed;

    public int PageBytes => pageBytes;

    public long WrittenBytes { get; private set; }

    public long ReadBytes { get; private set; }

    public ReadPlan Reads { get; } = new(file);

    public long FreedBytes => _freed.Sum(static run => (long)run.Pages) * pageBytes;

    /// <summary>Called when the disk has completed a read or a sync.</summary>
    public required Action OnProgress { get; init; }

    /// <summary>The end of the last page that was written.</summary>
    public long EndOffset { get; private set; }

    public BoltPointer Add(BoltNode node)
    {
        Invariant.Holds(!_hasFreed);
        var page = allocator.Find(node.Pages);
        allocator.Mark(page, node.Pages);
        _written.Add((page, node.Pages));

        var offset = page * pageBytes;
        var bytes = node.Pages * pageBytes;
        WrittenBytes += bytes;
        EndOffset = Math.Max(EndOffset, offset + bytes);
        if (offset != _bufferOffset + _bufferedBytes || bytes > _buffer.Length - _bufferedBytes)
        {
            Flush();
            _bufferOffset = offset;
        }

        if (bytes > _buffer.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(bytes);
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = larger;
        }

        var target = _buffer.AsSpan(_bufferedBytes, bytes);
        _bufferedBytes += bytes;
        return node.WriteTo(target, (ulong)page);
    }

    /// <summary>Whether a node would get a lower page if it were written again.</summary>
    public bool HasRoomBelow(long page, int pages) => allocator.Find(pages) < page;

    /// <summary>Frees pages for the next commit.</summary>
    public void Free(long first, int pages) => _freed.Add((first, pages));

    /// <summary>Reads a part of a node, which this batch may have written.</summary>
    public void Read(long offset, Span<byte> node)
    {
        if (offset < _bufferOffset + _bufferedBytes && _bufferOffset < offset + node.Length)
        {
            Flush();
        }

        Reads.OnRead(offset);
        ReadBytes += node.Length;
        if (file.Read(offset, node) < node.Length)
        {
            throw BackendChecksums.Mismatch(file, offset, offset + node.Length);
        }

        OnProgress();
    }

    /// <summary>Makes all pages durable. No page may be added afterwards.</summary>
    /// <returns>The number of pages that the file needs from now on.</returns>
    public ulong Finish()
    {
        Flush();
        Sync();
        allocator.Free(_freed);
        _hasFreed = true;
        return (ulong)allocator.FindEnd();
    }

    /// <summary>Gives the allocator the state of the last commit again.</summary>
    public void RollBack()
    {
        foreach (var (first, pages) in _hasFreed ? _freed : [])
        {
            allocator.Mark(first, pages);
        }

        allocator.Free(_written);
    }

    public void Dispose() => ArrayPool<byte>.Shared.Return(_buffer);

    private void Flush()
    {
        if (_bufferedBytes == 0)
        {
            return;
        }

        file.Write(_bufferOffset, _buffer.AsSpan(0, _bufferedBytes));
        _bufferOffset += _bufferedBytes;
        _unsyncedBytes += _bufferedBytes;
        _bufferedBytes = 0;
        if (_unsyncedBytes >= UnsyncedBytesMax)
        {
            Sync();
        }
    }

    private void Sync()
    {
        file.Sync();
        _unsyncedBytes = 0;
        OnProgress();
    }
}
