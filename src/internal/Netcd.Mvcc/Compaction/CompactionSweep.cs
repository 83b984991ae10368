using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Compaction;

/// <summary>
/// Incrementally reclaims the memory of compacted records. Copies the live records of half-empty blocks into new blocks, and frees the
/// old blocks once no reader can see them. Driver thread only.
/// </summary>
internal sealed class CompactionSweep(RecordLog log, KeyIndex index, ReaderEpochs reads)
{
    // These keep a step short. Scanning a record is much cheaper than moving it.
    private const int RecordsPerStepMax = 2_000;
    private const int MovesPerStepMax = 250;

    private readonly Queue<(RecordBlock Block, long Turns)> _retired = new();
    private long _compacted;
    private long? _startEpoch; // Null when there is nothing to scan.
    private int _position;

    public bool HasWork => _startEpoch is not null || _retired.Count > 0;

    /// <summary>Starts a sweep, or restarts the one in progress.</summary>
    public void Begin(long compacted)
    {
        _compacted = compacted;
        _startEpoch = reads.Epoch;
        _position = 0;
    }

    /// <returns>Whether to call again at once. False when the sweep is done or must wait for readers or for the file.</returns>
    public bool Step()
    {
        if (!HasWork)
        {
            return false;
        }

        var hasAdvanced = reads.TryAdvance();
        while (_retired.TryPeek(out var oldest) && reads.HasDrained(oldest.Turns))
        {
            log.Remove(_retired.Dequeue().Block);
        }

        if (log.Values.File is not null && log.Values.Recent.SavedRevision < _compacted)
        {
            return false; // The file must get every record: without its tombstone, a deleted key would be back after a crash.
        }

        // A reader that started before the compaction may still read compacted records.
        if (_startEpoch is { } epoch && reads.HasDrained(epoch) && !MoveNextBlocks())
        {
            _startEpoch = null;
        }

        return hasAdvanced && HasWork;
    }

    /// <returns>False if there are no more blocks to move.</returns>
    private bool MoveNextBlocks()
    {
        var blocks = log.Blocks;
        for (var scanned = 0; IsOld(blocks, _position); scanned++) // A block that is skipped counts as one record.
        {
            if (scanned >= RecordsPerStepMax)
            {
                return true;
            }

            var (count, words) = SelectBlocks(blocks, ref scanned);
            if (count > 0)
            {
                Move(blocks, count, words);
                return true;
            }

            _position++;
        }

        return false;
    }

    /// <summary>
    /// Whether a block has no record after the compacted revision. Excludes the last block, which is still being written.
    /// </summary>
    private bool IsOld(BlockList blocks, int position) => position < blocks.Count - 1 && blocks[position].LastMain <= _compacted;

    /// <summary>Counts the blocks from the current position whose live records fit into one block, and the words they need.</summary>
    private (int Count, int Words) SelectBlocks(BlockList blocks, ref int scanned)
    {
        var (count, records, moves, used, live) = (0, 0, 0, 0, 0);
        while (records < RecordsPerStepMax && moves < MovesPerStepMax && IsOld(blocks, _position + count)
            && blocks[_position + count] is var block && IsSparse(block))
        {
            var words = CountLiveWords(block, ref records, ref moves);
            if (count > 0 && live + words > RecordLog.BlockWords)
            {
                break;
            }

            count++;
            used += block.UsedWords;
            live += words;
        }

        scanned += records;
        return count > 1 || live < used ? (count, live) : (0, 0);
    }

    private static bool IsSparse(RecordBlock block) =>
        Math.Max(RecordLog.BlockWords - block.UsedWords, block.StaleWords) > RecordLog.BlockWords / 2;

    private int CountLiveWords(RecordBlock block, ref int records, ref int moves)
    {
        var words = 0;
        for (var start = 0; start < block.UsedWords;)
        {
            var record = block.At(start);
            if (record.Survives(_compacted))
            {
                words += record.Words;
                moves++;
            }

            records++;
            start += record.Words;
        }

        return words;
    }

    private void Move(BlockList blocks, int count, int words)
    {
        RecordBlock? target = null;
        for (var position = _position; position < _position + count; position++)
        {
            var block = blocks[position];
            for (var start = 0; start < block.UsedWords;)
            {
                var record = block.At(start);
                var address = RecordLog.AddressOf(block, start);
                start += record.Words;
                if (record.Survives(_compacted))
                {
                    target ??= log.AllocateBlock(words, record.Main);
                    Redirect(record, address, RecordLog.AddressOf(target, target.AppendCopy(record)));
                }
                else if (record.IsTombstone && index.Find(record.Key) is { IsFound: true } slot && index[slot] == address)
                {
                    index.Remove(slot);
                }
            }

            _retired.Enqueue((block, reads.Epoch));
        }

        log.Replace(_position, count, target);
        _position += target is null ? 0 : 1;
    }

    /// <summary>Updates the pointer to a moved record, which is in the index or in the key's next record.</summary>
    private void Redirect(KeyRecord record, long address, long copy)
    {
        var slot = index.Find(record.Key);
        if (index[slot] == address)
        {
            index[slot] = copy;
            return;
        }

        // Search from both ends. For most keys the chain back from the newest record is short. For a hot key, the next record comes
        // soon after this one in the log.
        var next = log.At(index[slot]);
        var later = new RecordCursor(log.Blocks, record.ReplacedAt, long.MaxValue);
        while (next.Previous != address)
        {
            next = later.MoveNext() && later.Current.Previous == address ? later.Current : log.At(next.Previous);
        }

        Volatile.Write(ref next.Previous, copy);
    }
}
