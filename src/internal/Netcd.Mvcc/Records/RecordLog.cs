using System.Runtime.CompilerServices;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Records;

/// <summary>All records in revision order: those since the last compaction, and those that survived it.</summary>
/// <remarks>
/// The driver thread writes. Other threads read after <see cref="ReaderEpochs.Enter"/>; everything reachable at that point stays valid
/// until they finish.
/// </remarks>
internal sealed class RecordLog
{
    /// <summary>128 KB: small enough to copy a block between two requests, large enough to keep the object count low.</summary>
    public const int BlockWords = 16 * 1024;

    /// <summary>The first block is small, since many stores stay small.</summary>
    private const int FirstBlockWords = 1024;

    /// <summary>A finished block is trimmed if more than one part in this many is unused.</summary>
    private const int UnusedShareMax = 16;

    private readonly BlockTable _table = new();
    private BlockList _blocks = BlockList.Empty;
    private RecordBlock? _last;
    private int _lastId;
    private StaleTotal _stale;
    private (long Revision, StaleTotal Stale) _compacted;
    private long _putBytes;
    private long _allocatedWords;

    public BlockList Blocks => Volatile.Read(ref _blocks);

    public ValueReader Values { get; } = new();

    /// <summary>Whether appended values are kept in memory. False only while a large file is loaded.</summary>
    public bool KeepsValues { get; set; } = true;

    /// <summary>The <see cref="KeyRecord.FileBytes"/> of all records that were ever appended, except for tombstones.</summary>
    public long PutBytes => Volatile.Read(ref _putBytes);

    /// <summary>
    /// The size of all records that no compaction has discarded. Tombstones of the compacted revision stay for watches but do not count:
    /// under NOSPACE there may be no later revision to compact.
    /// </summary>
    public long UncompactedBytes
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>The part of <see cref="UncompactedBytes"/> that is the current version of a key. Driver thread only.</summary>
    public long CurrentBytes => UncompactedBytes - (_stale.Bytes - _compacted.Stale.Bytes);

    /// <summary>The <see cref="KeyRecord.MemoryBytes"/> of the tombstones in the block list.</summary>
    public long TombstoneBytes
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>The memory of all blocks.</summary>
    public long AllocatedBytes => Volatile.Read(ref _allocatedWords) * sizeof(long);

    /// <summary>Appends a record.</summary>
    /// <param name="previous">The address of the key's previous record, or 0 for none.</param>
    /// <param name="revision">Must be higher than all earlier revisions.</param>
    /// <param name="isTombstone">Whether the record deletes the key.</param>
    /// <param name="fields">The fields to store.</param>
    /// <param name="storedBytes">The length of the whole record, if the fields lack a long value that only the file has.</param>
    /// <returns>The record's address, which is never 0.</returns>
    public long Append(long previous, Revision revision, bool isTombstone, in KeyValueFields fields, int? storedBytes)
    {
        var isExternal = storedBytes is not null || fields.Value.Length > KeyRecord.InlineValueBytesMax;
        var inline = isExternal ? fields with { Value = default } : fields;
        var inlineBytes = inline.StoredBytes;
        var words = KeyRecord.WordsFor(inlineBytes, isExternal);
        if (_last is null || !_last.HasRoomFor(words))
        {
            TrimLastBlock();
            var usual = _last is null ? FirstBlockWords : BlockWords;
            _last = AllocateBlock(Math.Max(usual / words, 1) * words, revision.Main); // Records of this size fill it exactly.
            Volatile.Write(ref _blocks, _blocks.Append(_last));
        }

        var start = _last.UsedWords;
        var record = _last.At(start);
        record.Write(previous, revision, isTombstone, inline, inlineBytes, isExternal);
        if (isExternal && KeepsValues && storedBytes is null)
        {
            record.SetValue(fields.StoredBytes, fields.AppendTo(Values.Recent, record.Inline, revision.Main));
        }
        else if (isExternal)
        {
            record.SetValue(storedBytes ?? fields.StoredBytes, position: 0);
            Values.Recent.Skip(revision.Main);
        }

        if (isTombstone)
        {
            _stale = _stale.Add(record);
            _last.StaleWords += words;
            TombstoneBytes += record.MemoryBytes;
        }
        else
        {
            Volatile.Write(ref _putBytes, _putBytes + record.FileBytes);
        }

        _last.Publish(record);
        UncompactedBytes += record.FileBytes;
        return AddressOf(_last, start);
    }

    /// <summary>Returns false if a compaction removed the record. The key then had no such version at any readable revision.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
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

    /// <summary>Returns the record at an address taken from the index.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public KeyRecord At(long address) => TryFind(address, out var record) ? record : throw Removed(address);

    /// <summary>Loads some records into the processor's cache. No load waits for another, so their cache misses overlap.</summary>
    /// <returns>A number without meaning, which keeps the compiler from dropping the loads.</returns>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public long Prefetch(ReadOnlySpan<long> addresses)
    {
        var sum = 0L;
        foreach (var address in addresses)
        {
            sum += _table.Find((int)(address >> 32))?.Touch((int)address) ?? 0;
        }

        return sum;
    }

    /// <summary>Marks the record at <paramref name="address"/> as superseded by a newer one.</summary>
    public void Replace(long address, long main)
    {
        var record = At(address);
        Volatile.Write(ref record.ReplacedAt, main);
        if (!record.IsTombstone)
        {
            _stale = _stale.Add(record);
            _table.Find((int)(address >> 32))!.StaleWords += record.Words; // Not null: the record was just found there.
        }
    }

    /// <summary>Takes the records that are stale at a revision out of <see cref="UncompactedBytes"/>.</summary>
    /// <returns>Their number, without those of earlier compactions.</returns>
    public long MarkCompacted(long main)
    {
        var (before, stale) = (_compacted.Stale, CountStaleAt(main));
        _compacted = (main, stale);
        UncompactedBytes -= stale.Bytes - before.Bytes;
        return stale.Records - before.Records;
    }

    /// <summary>Notes that a record creates or deletes its key. Call it in the order of revisions.</summary>
    public void AddLiveKeyChange(long address) => _table.Find((int)(address >> 32))!.AddLiveKeyChange((int)address); // It was not moved.

    /// <summary>Passes each record of a loaded log to a function that calls <see cref="Replace(long, long)"/>, as a write would.</summary>
    public void Replay(Action<KeyRecord, long> link)
    {
        _stale = default;
        for (var position = 0; position < _blocks.Count; position++)
        {
            var block = _blocks[position];
            block.StaleBefore = _stale;
            for (var start = 0; start < block.UsedWords;)
            {
                var record = block.At(start);
                _stale = record.IsTombstone ? _stale.Add(record) : _stale;
                link(record, AddressOf(block, start));
                start += record.Words;
            }
        }
    }

    /// <summary>Returns an upper bound on the number of keys that were created or deleted after a revision.</summary>
    public long CountLiveKeyChangesAtMost(long main)
    {
        var blocks = Blocks;
        var count = 0L;
        for (var position = blocks.Find(main + 1); position < blocks.Count; position++)
        {
            count += blocks[position].LiveKeyChanges.Length;
        }

        return count;
    }

    public static long AddressOf(RecordBlock block, int start) => ((long)block.Id << 32) | (uint)start;

    /// <summary>Allocates a block that is not yet in the block list.</summary>
    public RecordBlock AllocateBlock(int words, long firstMain)
    {
        var block = new RecordBlock(++_lastId, words, firstMain, Values) { StaleBefore = _stale };
        _table.Add(block);
        Volatile.Write(ref _allocatedWords, _allocatedWords + words);
        return block;
    }

    /// <summary>Replaces blocks in the list. The old blocks can still be found by address.</summary>
    public void Replace(int position, int count, RecordBlock? replacement)
    {
        TombstoneBytes += (replacement?.TombstoneBytes ?? 0) - Enumerable.Range(position, count).Sum(old => _blocks[old].TombstoneBytes);
        Volatile.Write(ref _blocks, _blocks.Replace(position, count, replacement));
    }

    public void Remove(RecordBlock block)
    {
        _table.Remove(block);
        Volatile.Write(ref _allocatedWords, _allocatedWords - block.Words);
    }

    private static InvalidOperationException Removed(long address) => new($"The index points to a removed record at {address:x}.");

    private void TrimLastBlock()
    {
        if (_last is { } block && block.Words - block.UsedWords is var unused && unused > block.Words / UnusedShareMax)
        {
            block.Trim();
            Volatile.Write(ref _allocatedWords, _allocatedWords - unused);
        }
    }

    /// <summary>Sums up what is stale at a revision, from the start of its block or from the last compaction, whichever is later.</summary>
    private StaleTotal CountStaleAt(long main)
    {
        var blocks = _blocks;
        if (blocks.Count == 0)
        {
            return _compacted.Stale;
        }

        var block = blocks[blocks.Find(main + 1)]; // The last block that starts before the next revision.
        var stale = block.FirstMain > _compacted.Revision ? block.StaleBefore : _compacted.Stale;
        for (var start = 0; start < block.UsedWords && block.At(start) is var record && record.Main <= main; start += record.Words)
        {
            if (record.Main > _compacted.Revision)
            {
                stale = record.IsTombstone ? stale.Add(record) : stale;
                stale = TryFind(record.Previous, out var previous) && !previous.IsTombstone ? stale.Add(previous) : stale;
            }
        }

        return stale;
    }
}
