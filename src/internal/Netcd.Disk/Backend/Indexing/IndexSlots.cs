using System.Buffers.Binary;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend.Indexing;

/// <summary>The entries of the saved index, and its free blocks. Not thread-safe.</summary>
/// <remarks>
/// The file has no table: an entry begins at a block with the file's salt. That is random, so no client's key can pass for an entry.
/// </remarks>
internal sealed class IndexSlots(ulong salt)
{
    private const int BlockBytes = 512;
    private const int ReadBytes = 1 << 20;

    private readonly Dictionary<BoltPointer, IndexSlot> _slots = [];
    private readonly PageAllocator _blocks = new();

    public ulong Salt => salt;

    public IReadOnlyCollection<IndexSlot> All => _slots.Values;

    /// <summary>The length that the file needs.</summary>
    public long EndOffset => _blocks.FindEnd() * BlockBytes;

    /// <summary>Entries that reach beyond this offset should move, so that the file stays within twice its content.</summary>
    public long OffsetLimit => 2 * _blocks.UsedPages * BlockBytes;

    private static ReadOnlySpan<byte> Magic => "ntcdidx1"u8;

    /// <summary>Begins an empty file.</summary>
    public static IndexSlots Create(IFile file)
    {
        byte[] head = [.. Magic, .. Guid.NewGuid().ToByteArray()[^sizeof(ulong)..]];
        file.Write(offset: 0, head);
        return new IndexSlots(BinaryPrimitives.ReadUInt64LittleEndian(head.AsSpan(Magic.Length)));
    }

    /// <summary>Reads a file once, in order, and finds its intact entries. Returns null if it is no saved index.</summary>
    public static IndexSlots? Scan(IFile file)
    {
        var fileBytes = file.Length;
        byte[] window = [];
        var (windowStart, windowEnd) = (0L, 0L);
        var head = Read(offset: 0, Magic.Length + sizeof(ulong));
        if (head.Length < Magic.Length + sizeof(ulong) || !head.StartsWith(Magic))
        {
            return null;
        }

        var slots = new IndexSlots(BinaryPrimitives.ReadUInt64LittleEndian(head[Magic.Length..]));
        for (var next = slots.EndOffset; next < fileBytes;)
        {
            var slot = IndexEntry.ReadLength(Read(next, IndexEntry.HeadBytes), slots.Salt) is { } length
                ? IndexEntry.ReadSlot(Read(next, length), next)
                : null;
            if (slot is not null)
            {
                slots.Add(slot);
            }

            next += BlocksOf(slot?.Bytes ?? 1) * BlockBytes;
        }

        return slots;

        ReadOnlySpan<byte> Read(long offset, int bytes)
        {
            if (Math.Min(offset + bytes, fileBytes) > windowEnd)
            {
                var wanted = (int)Math.Min(Math.Max(bytes, ReadBytes), fileBytes - offset);
                window = window.Length >= wanted ? window : new byte[wanted];
                (windowStart, windowEnd) = (offset, offset + file.Read(offset, window));
            }

            return window.AsSpan((int)(offset - windowStart), (int)Math.Min(bytes, windowEnd - offset));
        }
    }

    public IndexSlot? Find(BoltPointer branch) => _slots.GetValueOrDefault(branch);

    /// <summary>Returns the lowest offset at which an entry fits.</summary>
    public long FindRoom(int bytes) => _blocks.Find(BlocksOf(bytes)) * BlockBytes;

    /// <summary>Adds an entry, in place of any other of its branch.</summary>
    public void Add(IndexSlot slot)
    {
        _blocks.Mark(slot.Offset / BlockBytes, BlocksOf(slot.Bytes));
        if (Find(slot.Branch) is { } old)
        {
            Remove(old);
        }

        _slots.Add(slot.Branch, slot);
    }

    /// <summary>Frees the blocks of an entry. It stays in the file until another overwrites it.</summary>
    public void Remove(IndexSlot slot)
    {
        if (_slots.Remove(slot.Branch))
        {
            _blocks.Free([(slot.Offset / BlockBytes, BlocksOf(slot.Bytes))]);
        }
    }

    private static int BlocksOf(int bytes) => (bytes + BlockBytes - 1) / BlockBytes;
}
