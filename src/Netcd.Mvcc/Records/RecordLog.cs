namespace Netcd.Mvcc.Records;

/// <summary>All changes since the last compaction, and what that left, in the order of their revisions.</summary>
/// <remarks>
/// The driver thread writes. Others read after <see cref="OpenReads.Enter"/>; whatever could be reached when they began stays
/// until they are done.
/// </remarks>
internal sealed class RecordLog
{
    /// <summary>256 KB: small enough to copy a block between two requests, large enough to leave few objects.</summary>
    public const int BlockWords = 32 * 1024;

    /// <summary>The first block is small, for stores that stay so.</summary>
    private const int FirstBlockWords = 1024;

    private readonly BlockTable _table = new();
    private BlockList _blocks = BlockList.Empty;
    private RecordBlock? _last;
    private int _lastId;
    private long _stale;
    private long _uncompactedWords;
    private long _allocatedWords;

    public BlockList Blocks => Volatile.Read(ref _blocks);

    /// <summary>
    /// The bytes of all records that no compaction has discarded. Tombstones of the compacted revision stay for watches but do not
    /// count: under NOSPACE there may be no later revision to compact.
    /// </summary>
    public long UncompactedBytes => Volatile.Read(ref _uncompactedWords) * sizeof(long);

    /// <summary>The memory of all blocks.</summary>
    public long AllocatedBytes => Volatile.Read(ref _allocatedWords) * sizeof(long);

    /// <summary>Adds the next change.</summary>
    /// <param name="previous">The address of the key's change before; 0 for none.</param>
    /// <param name="revision">Higher than all before.</param>
    /// <param name="isDeletion">Whether the key ends.</param>
    /// <param name="fields">What is stored.</param>
    /// <returns>Its address, which is never 0.</returns>
    public long Append(long previous, Revision revision, bool isDeletion, in KeyFields fields)
    {
        var storedBytes = fields.StoredBytes;
        var words = KeyRecord.WordsFor(storedBytes);
        if (_last is null || !_last.HasRoomFor(words))
        {
            var usual = _last is null ? FirstBlockWords : BlockWords;
            _last = Begin(Math.Max(usual, words), revision.Main);
            Volatile.Write(ref _blocks, _blocks.With(_last));
        }

        if (isDeletion)
        {
            _stale++;
            _last.StaleWords += words;
        }

        AddUncompacted(words);
        return AddressOf(_last, _last.Append(previous, revision, isDeletion, fields, storedBytes));
    }

    /// <summary>False if a compaction removed what was there: the key did not exist at any revision that can still be read.</summary>
    public bool TryFind(long address, out KeyRecord record)
    {
        if (address != 0 && _table.Find((int)(address >> 32)) is { } block)
        {
            record = block.At((int)address);
            return true;
        }

        record = default;
        return false;
    }

    /// <summary>The change at an address that the index has.</summary>
    public KeyRecord At(long address) => TryFind(address, out var record)
        ? record
        : throw new InvalidOperationException($"The index leads to a change that is gone, at {address:x}.");

    /// <summary>Notes that a key has a newer change than the one at <paramref name="address"/>.</summary>
    public void Replace(long address, long main)
    {
        var record = At(address);
        Volatile.Write(ref record.ReplacedAt, main);
        if (!record.IsDeletion)
        {
            _stale++;
            _table.Find((int)(address >> 32))!.StaleWords += record.Words; // It was found there.
        }
    }

    /// <summary>Notes in each block what a compaction gives up. What was replaced since its revision may count with it.</summary>
    public void NoteCompaction(long compacted)
    {
        var blocks = _blocks;
        for (var position = 0; position < blocks.Count && blocks[position].LastMain <= compacted; position++)
        {
            var block = blocks[position];
            AddUncompacted(block.CompactedWords - block.StaleWords);
            block.CompactedWords = block.StaleWords;
        }
    }

    /// <summary>Takes the record that was just appended out of <see cref="UncompactedBytes"/>.</summary>
    public void CountAsCompacted(long address)
    {
        var words = At(address).Words;
        _last!.CompactedWords += words; // Set by Append.
        AddUncompacted(-words);
    }

    /// <summary>
    /// How many changes nobody sees any more at a revision that was not compacted yet: deletions, and what was replaced or deleted. Those of
    /// earlier compactions count with them.
    /// </summary>
    public long CountStaleAt(long main)
    {
        var blocks = _blocks;
        if (blocks.Count == 0)
        {
            return 0;
        }

        var block = blocks[blocks.Find(main + 1)]; // The last one that begins before the next revision.
        var count = block.StaleBefore;
        for (var start = 0; start < block.UsedWords && block.At(start) is var record && record.Main <= main; start += record.Words)
        {
            count += record.StaleCount;
        }

        return count;
    }

    public static long AddressOf(RecordBlock block, int start) => ((long)block.Id << 32) | (uint)start;

    /// <summary>A block that is not in the order yet.</summary>
    public RecordBlock Begin(int words, long firstMain)
    {
        var block = new RecordBlock(++_lastId, words, firstMain) { StaleBefore = _stale };
        _table.Add(block);
        Volatile.Write(ref _allocatedWords, _allocatedWords + words);
        return block;
    }

    /// <summary>Puts a block in the place of others. Those can still be found by addresses.</summary>
    public void Replace(int position, int count, RecordBlock? replacement)
    {
        var change = replacement is null ? 0L : replacement.UsedWords - replacement.CompactedWords;
        for (var old = position; old < position + count; old++)
        {
            change -= _blocks[old].UsedWords - _blocks[old].CompactedWords;
        }

        AddUncompacted(change);
        Volatile.Write(ref _blocks, _blocks.Replace(position, count, replacement));
    }

    public void Remove(RecordBlock block)
    {
        _table.Remove(block);
        Volatile.Write(ref _allocatedWords, _allocatedWords - block.Words);
    }

    private void AddUncompacted(long words) => Volatile.Write(ref _uncompactedWords, _uncompactedWords + words);
}
