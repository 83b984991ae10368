namespace Netcd.Mvcc.Values;

/// <summary>The newest values in revision order, in chunks that are reused once their values are saved.</summary>
/// <remarks>
/// The driver thread writes. Other threads copy without a lock, and then check that the chunk was not reused meanwhile. A position
/// counts words and wraps around at 32 GB.
/// </remarks>
internal sealed class ValueRing
{
    private const int ChunkBits = 17;
    private const int ChunkBytes = 1 << ChunkBits;

    private byte[]?[] _chunks = new byte[]?[4]; // By chunk number, modulo the length.
    private long[] _lastRevisions = new long[4];
    private long _firstChunk;
    private long _endChunk;
    private long _end;
    private long _evictedRevision;
    private long _savedRevision;
    private long _trimmedBytes = long.MaxValue;

    /// <summary>The memory from which saved values are evicted.</summary>
    public long CacheBytes { get; set; } = long.MaxValue;

    /// <summary>The file has all values up to this revision. Any thread.</summary>
    public long SavedRevision
    {
        get => Volatile.Read(ref _savedRevision);
        set => Volatile.Write(ref _savedRevision, value);
    }

    /// <summary>The values up to this revision are only in the file. Any thread.</summary>
    public long EvictedRevision => Volatile.Read(ref _evictedRevision);

    /// <summary>The memory of all chunks. Any thread.</summary>
    public long MemoryBytes => (Volatile.Read(ref _endChunk) - Volatile.Read(ref _firstChunk)) * ChunkBytes;

    private long BytesMax => Math.Min(CacheBytes, _trimmedBytes);

    /// <summary>Starts a value, whose bytes follow with <see cref="Append"/>.</summary>
    /// <returns>Its position.</returns>
    public uint Begin()
    {
        _end = (_end + sizeof(long) - 1) & -sizeof(long);
        return unchecked((uint)(_end / sizeof(long)));
    }

    public void Append(ReadOnlySpan<byte> bytes, long revision)
    {
        while (!bytes.IsEmpty)
        {
            if (_end >> ChunkBits == _endChunk)
            {
                AddChunk();
            }

            var slot = SlotOf(_end >> ChunkBits);
            var start = (int)(_end & (ChunkBytes - 1));
            var count = Math.Min(bytes.Length, ChunkBytes - start);
            bytes[..count].CopyTo(_chunks[slot].AsSpan(start));
            _lastRevisions[slot] = revision;
            _end += count;
            bytes = bytes[count..];
        }
    }

    /// <summary>Notes that a value which is loaded from the file is not kept here, and so no earlier one either.</summary>
    public void Skip(long revision) => Volatile.Write(ref _evictedRevision, revision);

    /// <summary>Frees the chunks beyond <see cref="CacheBytes"/>, or beyond a lower limit, whose values are saved.</summary>
    /// <param name="bytesMax">The lower limit. It holds until the next call.</param>
    public void Trim(long bytesMax)
    {
        _trimmedBytes = bytesMax;
        while (MemoryBytes > BytesMax && TryEvict() is not null)
        {
        }
    }

    /// <summary>Copies a value from a byte on. Returns false if it was evicted. Any thread.</summary>
    public bool TryCopy(long revision, uint position, int offset, Span<byte> target)
    {
        if (revision <= EvictedRevision)
        {
            return false;
        }

        var chunks = Volatile.Read(ref _chunks);
        for (var at = ((long)position * sizeof(long)) + offset; !target.IsEmpty;)
        {
            if (chunks[(at >> ChunkBits) & (chunks.Length - 1)] is not { } chunk)
            {
                return false;
            }

            var start = (int)(at & (ChunkBytes - 1));
            var count = Math.Min(target.Length, ChunkBytes - start);
            chunk.AsSpan(start, count).CopyTo(target);
            target = target[count..];
            at += count;
        }

        Volatile.ReadBarrier();
        return revision > EvictedRevision;
    }

    private int SlotOf(long chunk) => (int)(chunk & (_chunks.Length - 1));

    private void AddChunk()
    {
        var chunk = (MemoryBytes + ChunkBytes > BytesMax ? TryEvict() : null) ?? GC.AllocateUninitializedArray<byte>(ChunkBytes);
        if (_endChunk - _firstChunk == _chunks.Length)
        {
            var chunks = new byte[]?[2 * _chunks.Length];
            var revisions = new long[chunks.Length];
            for (var number = _firstChunk; number < _endChunk; number++)
            {
                chunks[number & (chunks.Length - 1)] = _chunks[SlotOf(number)];
                revisions[number & (chunks.Length - 1)] = _lastRevisions[SlotOf(number)];
            }

            _lastRevisions = revisions;
            Volatile.Write(ref _chunks, chunks);
        }

        _chunks[SlotOf(_endChunk)] = chunk;
        Volatile.Write(ref _endChunk, _endChunk + 1);
    }

    /// <summary>Removes the oldest chunk, if it is full and its values are saved.</summary>
    private byte[]? TryEvict()
    {
        var slot = SlotOf(_firstChunk);
        if (_firstChunk >= _end >> ChunkBits || _lastRevisions[slot] > SavedRevision)
        {
            return null;
        }

        Interlocked.Exchange(ref _evictedRevision, _lastRevisions[slot]); // A full fence: readers must see it before any new byte.
        var chunk = _chunks[slot];
        _chunks[slot] = null;
        Volatile.Write(ref _firstChunk, _firstChunk + 1);
        return chunk;
    }
}
