using System.Collections;
using System.Runtime.InteropServices;

namespace Netcd.Mvcc.Leases;

/// <summary>The keys of one lease, in byte order. Not thread-safe.</summary>
/// <remarks>
/// The keys are packed into sorted chunks, each after its length. A tree node and an array per key would take several times the memory,
/// and cost a revocation two cache misses per key.
/// </remarks>
internal sealed class LeaseKeys : IReadOnlyCollection<ReadOnlyMemory<byte>>
{
    /// <summary>A larger chunk splits, unless it has only one key.</summary>
    private const int ChunkBytesMax = 1024;

    /// <summary>The chunk, its array header and its place in the list.</summary>
    private const int ChunkOverheadBytes = 80;

    private readonly List<Chunk> _chunks = new(capacity: 1); // None is empty.

    public int Count { get; private set; }

    /// <summary>An estimate of the memory of all chunks.</summary>
    public long MemoryBytes { get; private set; }

    /// <summary>Adds a key, unless it is there.</summary>
    public void Add(ReadOnlySpan<byte> key)
    {
        if (_chunks.Count == 0)
        {
            InsertChunk(position: 0, []);
        }

        var (position, offset, isFound) = Find(key);
        if (isFound)
        {
            return;
        }

        var (chunk, bytes) = (_chunks[position], sizeof(int) + key.Length);
        if (chunk.Used + bytes > chunk.Bytes.Length)
        {
            Resize(chunk, Math.Max(chunk.Used + bytes, Math.Min(2 * chunk.Used, ChunkBytesMax)));
        }

        chunk.Bytes.AsSpan(offset..chunk.Used).CopyTo(chunk.Bytes.AsSpan(offset + bytes));
        MemoryMarshal.Write(chunk.Bytes.AsSpan(offset), key.Length);
        key.CopyTo(chunk.Bytes.AsSpan(offset + sizeof(int)));
        chunk.Used += bytes;
        Count++;
        SplitIfLarge(position);
    }

    /// <summary>Removes a key, if it is there.</summary>
    public void Remove(ReadOnlySpan<byte> key)
    {
        if (Count == 0 || Find(key) is not (var position, var offset, true))
        {
            return;
        }

        var (chunk, bytes) = (_chunks[position], sizeof(int) + key.Length);
        chunk.Bytes.AsSpan((offset + bytes)..chunk.Used).CopyTo(chunk.Bytes.AsSpan(offset));
        chunk.Used -= bytes;
        Count--;
        if (chunk.Used <= chunk.Bytes.Length / 4)
        {
            Resize(chunk, chunk.Used);
        }

        if (chunk.Used == 0)
        {
            _chunks.RemoveAt(position);
            MemoryBytes -= ChunkOverheadBytes;
        }
    }

    /// <summary>Returns a copy of the first key that is not below <paramref name="from"/>, or null if there is none.</summary>
    public byte[]? FindFrom(ReadOnlySpan<byte> from)
    {
        if (Count == 0)
        {
            return null;
        }

        var (position, offset, _) = Find(from);
        return offset < _chunks[position].Used ? _chunks[position].KeyAt(offset).ToArray()
            : position + 1 < _chunks.Count ? _chunks[position + 1].KeyAt(offset: 0).ToArray()
            : null;
    }

    /// <summary>Lists the keys. They are valid until the next change.</summary>
    public IEnumerator<ReadOnlyMemory<byte>> GetEnumerator()
    {
        foreach (var chunk in _chunks)
        {
            for (var offset = 0; offset < chunk.Used; offset = chunk.OffsetAfter(offset))
            {
                yield return chunk.Bytes.AsMemory((offset + sizeof(int))..chunk.OffsetAfter(offset));
            }
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public LeaseKeys Copy()
    {
        var copy = new LeaseKeys { Count = Count };
        _chunks.ForEach(chunk => copy.InsertChunk(copy._chunks.Count, chunk.Bytes[..chunk.Used]));
        return copy;
    }

    /// <summary>Returns where a key is, or where it belongs. There must be a chunk.</summary>
    private (int Position, int Offset, bool IsFound) Find(ReadOnlySpan<byte> key)
    {
        var (position, end) = (0, _chunks.Count);
        while (end - position > 1)
        {
            var middle = (position + end) / 2;
            (position, end) = key.SequenceCompareTo(_chunks[middle].KeyAt(offset: 0)) < 0 ? (position, middle) : (middle, end);
        }

        var chunk = _chunks[position];
        for (var offset = 0; offset < chunk.Used; offset = chunk.OffsetAfter(offset))
        {
            if (key.SequenceCompareTo(chunk.KeyAt(offset)) is <= 0 and var order)
            {
                return (position, offset, order == 0);
            }
        }

        return (position, chunk.Used, false);
    }

    private void SplitIfLarge(int position)
    {
        var chunk = _chunks[position];
        if (chunk.Used <= ChunkBytesMax || chunk.OffsetAfter(offset: 0) == chunk.Used)
        {
            return;
        }

        var middle = chunk.OffsetAfter(offset: 0);
        while (chunk.OffsetAfter(middle) <= chunk.Used / 2)
        {
            middle = chunk.OffsetAfter(middle);
        }

        InsertChunk(position + 1, chunk.Bytes[middle..chunk.Used]);
        chunk.Used = middle;
        Resize(chunk, middle);
        SplitIfLarge(position + 1); // A long key can leave either part too large.
        SplitIfLarge(position);
    }

    private void InsertChunk(int position, byte[] bytes)
    {
        _chunks.Insert(position, new Chunk { Bytes = bytes, Used = bytes.Length });
        MemoryBytes += ChunkOverheadBytes + bytes.Length;
    }

    private void Resize(Chunk chunk, int capacity)
    {
        var bytes = new byte[capacity];
        chunk.Bytes.AsSpan(0, chunk.Used).CopyTo(bytes);
        MemoryBytes += capacity - chunk.Bytes.Length;
        chunk.Bytes = bytes;
    }

    private sealed class Chunk
    {
        public required byte[] Bytes { get; set; }

        public int Used { get; set; }

        public ReadOnlySpan<byte> KeyAt(int offset) => Bytes.AsSpan((offset + sizeof(int))..OffsetAfter(offset));

        public int OffsetAfter(int offset) => offset + sizeof(int) + MemoryMarshal.Read<int>(Bytes.AsSpan(offset));
    }
}
