namespace Netcd.Mvcc.Records;

/// <summary>
/// Changes one after the other, in the order of their revisions. Words, and not an object for each change: the garbage collector
/// sees one array that leads nowhere.
/// </summary>
/// <remarks>The driver thread writes; any thread reads what was there when its reading began.</remarks>
internal sealed class RecordBlock(int id, int words, long firstMain)
{
    private readonly long[] _words = GC.AllocateUninitializedArray<long>(words);
    private int _usedWords;

    public int Id => id;

    /// <summary>The main revision of the first change.</summary>
    public long FirstMain { get; } = firstMain;

    /// <summary>The main revision of the last change. Driver thread.</summary>
    public long LastMain { get; private set; } = firstMain;

    /// <summary>How many changes had become stale before the first of this block was written. Tells nothing of a block of copies.</summary>
    public long StaleBefore { get; init; }

    /// <summary>Words of changes that a compaction will remove sooner or later. The driver thread writes it.</summary>
    public int StaleWords { get; set; }

    /// <summary>Those of them that the last compaction gave up. They stay until most of the block is stale. The driver thread writes it.</summary>
    public int CompactedWords { get; set; }

    /// <summary>How many there is room for.</summary>
    public int Words => _words.Length;

    public int UsedWords => Volatile.Read(ref _usedWords);

    public bool HasRoomFor(int words) => _words.Length - _usedWords >= words;

    public KeyRecord At(int start) => new(_words, start);

    /// <returns>Where it begins.</returns>
    public int Append(long previous, Revision revision, bool isDeletion, in KeyFields fields, int storedBytes)
    {
        var start = _usedWords;
        At(start).Write(previous, revision, isDeletion, fields, storedBytes);
        Finish(revision.Main, KeyRecord.WordsFor(storedBytes));
        return start;
    }

    /// <returns>Where the copy begins.</returns>
    public int AppendCopy(KeyRecord record)
    {
        var start = _usedWords;
        record.CopyTo(_words.AsSpan(start));
        StaleWords += record.ReplacedAt == 0 && !record.IsDeletion ? 0 : record.Words;
        CompactedWords += record.IsDeletion ? record.Words : 0; // Only tombstones of the compacted revision are copied.
        Finish(record.Main, record.Words);
        return start;
    }

    private void Finish(long main, int words)
    {
        LastMain = main;
        Volatile.Write(ref _usedWords, _usedWords + words); // A reader that sees the change sees all of it.
    }
}
