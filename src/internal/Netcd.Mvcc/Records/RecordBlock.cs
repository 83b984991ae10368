using System.Runtime.CompilerServices;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Records;

/// <summary>
/// An append-only block of records in revision order. Records are packed into words instead of objects, so the GC sees one array with
/// no references.
/// </summary>
/// <remarks>The driver thread writes. Any thread can read the records that existed when its read began.</remarks>
internal sealed class RecordBlock(int id, int words, long firstMain, ValueReader values)
{
    private long[] _words = GC.AllocateUninitializedArray<long>(words);
    private int _usedWords;
    private ushort[] _liveKeyChanges = [];
    private int _liveKeyChangeCount;

    public int Id => id;

    /// <summary>The main revision of the first record.</summary>
    public long FirstMain { get; } = firstMain;

    /// <summary>The main revision of the last record. Driver thread only.</summary>
    public long LastMain { get; private set; } = firstMain;

    /// <summary>What was stale before this block's first record was written. Meaningless for a block of moved records.</summary>
    public StaleTotal StaleBefore { get; set; }

    /// <summary>The words of records that a compaction will eventually remove. Written by the driver thread.</summary>
    public int StaleWords { get; set; }

    /// <summary>The memory of its tombstones, here and in the file's index. Driver thread only.</summary>
    public long TombstoneBytes { get; private set; }

    /// <summary>The capacity in words.</summary>
    public int Words => _words.Length;

    public int UsedWords => Volatile.Read(ref _usedWords);

    /// <summary>The word offsets of the records that create or delete a key. Empty for a block of moved records.</summary>
    public ReadOnlySpan<ushort> LiveKeyChanges
    {
        get
        {
            var count = Volatile.Read(ref _liveKeyChangeCount); // Read first and written last, so the array is long enough.
            return Volatile.Read(ref _liveKeyChanges).AsSpan(0, count);
        }
    }

    public bool HasRoomFor(int words) => _words.Length - _usedWords >= words;

    public KeyRecord At(int start) => new(_words, start, values);

    /// <summary>Reads a word from each cache line of a record with a short key.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long Touch(int start)
    {
        const int LineWords = 8;
        var words = _words;
        return words[start] + (start + (2 * LineWords) <= words.Length ? words[start + LineWords] + words[start + (3 * LineWords / 2)] : 0);
    }

    /// <summary>Adds the record that was written at <see cref="UsedWords"/>.</summary>
    public void Publish(KeyRecord record)
    {
        LastMain = record.Main;
        TombstoneBytes += record.IsTombstone ? record.MemoryBytes : 0;
        Volatile.Write(ref _usedWords, _usedWords + record.Words); // A release write, so readers never see a partial record.
    }

    /// <returns>The word offset of the copy.</returns>
    public int AppendCopy(KeyRecord record)
    {
        var start = _usedWords;
        record.CopyTo(_words.AsSpan(start));
        StaleWords += record.ReplacedAt == 0 && !record.IsTombstone ? 0 : record.Words;
        Publish(record);
        return start;
    }

    /// <summary>Adds a record to <see cref="LiveKeyChanges"/>, before its revision is visible.</summary>
    public void AddLiveKeyChange(int start)
    {
        if (_liveKeyChangeCount == _liveKeyChanges.Length)
        {
            var longer = new ushort[Math.Max(4, 2 * _liveKeyChangeCount)];
            _liveKeyChanges.CopyTo(longer, 0);
            Volatile.Write(ref _liveKeyChanges, longer);
        }

        _liveKeyChanges[_liveKeyChangeCount] = checked((ushort)start); // A block with more words has only one record.
        Volatile.Write(ref _liveKeyChangeCount, _liveKeyChangeCount + 1);
    }

    /// <summary>Drops the unused capacity of a block that gets no more records. Addresses stay valid.</summary>
    /// <remarks>
    /// A reader may keep the old array, and then misses later changes to its links. Those concern only revisions and compactions after
    /// the start of that read.
    /// </remarks>
    public void Trim() => Volatile.Write(ref _words, _words[.._usedWords]);
}
