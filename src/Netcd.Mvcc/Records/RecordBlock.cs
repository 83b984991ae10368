namespace Netcd.Mvcc.Records;

/// <summary>
/// An append-only block of records in revision order. Records are packed into words instead of objects, so the GC sees one array with
/// no references.
/// </summary>
/// <remarks>The driver thread writes. Any thread can read the records that existed when its read began.</remarks>
internal sealed class RecordBlock(int id, int words, long firstMain)
{
    private readonly long[] _words = GC.AllocateUninitializedArray<long>(words);
    private int _usedWords;

    public int Id => id;

    /// <summary>The main revision of the first record.</summary>
    public long FirstMain { get; } = firstMain;

    /// <summary>The main revision of the last record. Driver thread only.</summary>
    public long LastMain { get; private set; } = firstMain;

    /// <summary>
    /// The number of records that were stale before this block's first record was written. Meaningless for a block of moved records.
    /// </summary>
    public long StaleBefore { get; init; }

    /// <summary>The words of records that a compaction will eventually remove. Written by the driver thread.</summary>
    public int StaleWords { get; set; }

    /// <summary>
    /// The stale words covered by the last compaction. They stay in memory until most of the block is stale. Written by the driver
    /// thread.
    /// </summary>
    public int CompactedWords { get; set; }

    /// <summary>The capacity in words.</summary>
    public int Words => _words.Length;

    public int UsedWords => Volatile.Read(ref _usedWords);

    public bool HasRoomFor(int words) => _words.Length - _usedWords >= words;

    public KeyRecord At(int start) => new(_words, start);

    /// <returns>The word offset of the record.</returns>
    public int Append(long previous, Revision revision, bool isTombstone, in KeyValueFields fields, int storedBytes)
    {
        var start = _usedWords;
        At(start).Write(previous, revision, isTombstone, fields, storedBytes);
        Publish(revision.Main, KeyRecord.WordsFor(storedBytes));
        return start;
    }

    /// <returns>The word offset of the copy.</returns>
    public int AppendCopy(KeyRecord record)
    {
        var start = _usedWords;
        record.CopyTo(_words.AsSpan(start));
        StaleWords += record.ReplacedAt == 0 && !record.IsTombstone ? 0 : record.Words;
        CompactedWords += record.IsTombstone ? record.Words : 0; // Only tombstones of the compacted revision are copied.
        Publish(record.Main, record.Words);
        return start;
    }

    private void Publish(long main, int words)
    {
        LastMain = main;
        Volatile.Write(ref _usedWords, _usedWords + words); // A release write, so readers never see a partial record.
    }
}
