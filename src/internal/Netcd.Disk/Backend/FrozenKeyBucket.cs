using System.Buffers;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend;

/// <summary>The bucket <c>key</c> as of one commit, in a file that a running member goes on writing to.</summary>
/// <remarks>
/// A large bucket cannot be read between two commits. But a member only appends revisions, and only a compaction removes them. So until the
/// next compaction, every later commit has the same pairs up to this one's last, and each slice of them may come from another commit.
/// A compaction that is scheduled may wait for minutes, or be at work. A count of the pairs then shows whether it has removed any.
/// </remarks>
/// <param name="file">The file.</param>
/// <param name="commit">The commit. The caller checks that it is still the current one after this constructor.</param>
/// <param name="summary">What it says.</param>
internal sealed class FrozenKeyBucket(IFile file, BoltReader commit, BackendSummary summary)
{
    private const int SliceBytesMax = 1024 * 1024;

    private readonly BoltReader _commit = commit;
    private readonly byte[]? _last = commit.FindLastKey(BackendSchema.KeyBucket);
    private long? _pairs;

    /// <exception cref="BackendChangedException">The member has compacted the bucket, or commits too often.</exception>
    public void Read(PairVisitor visit)
    {
        var (pairs, hasSeenLaterCommit) = ReadSlices(visit);
        var mayShrink = hasSeenLaterCommit && summary.ScheduledCompaction > summary.FinishedCompaction;

        // Pairs only vanish. If a later pass finds as many, the first one has seen the bucket as it was at its end.
        _pairs ??= mayShrink ? ReadSlices(static (_, _) => { }).Pairs : pairs;
        if (pairs != _pairs)
        {
            throw Compacted();
        }
    }

    private (long Pairs, bool HasSeenLaterCommit) ReadSlices(PairVisitor visit)
    {
        var pairs = 0L;
        var hasSeenLaterCommit = false;
        var live = new LiveBoltFile(file);
        var data = new ArrayBufferWriter<byte>();
        var lengths = new List<(int Key, int Value)>();
        var after = Array.Empty<byte>();
        var sliceBytes = SliceBytesMax;
        for (var isComplete = _last is null; !isComplete; sliceBytes = Math.Min(SliceBytesMax, 4 * sliceBytes))
        {
            (isComplete, var isSame) = live.ReadOneCommit(reader =>
            {
                sliceBytes = Math.Max(1, sliceBytes / 2); // So that the slices shrink until they fit between two commits.
                data.ResetWrittenCount();
                lengths.Clear();
                hasSeenLaterCommit |= reader.Transaction != _commit.Transaction;
                return (reader.ReadSlice(BackendSchema.KeyBucket, after, sliceBytes, Add), HasSameCompaction(reader));
            });
            if (!isSame)
            {
                throw Compacted();
            }

            var rest = data.WrittenSpan;
            ReadOnlySpan<byte> previous = after;
            foreach (var (key, value) in lengths)
            {
                if (rest[..key].SequenceCompareTo(previous) <= 0)
                {
                    throw _commit.Malformed(offset: null, "its revisions are out of order");
                }

                if (rest[..key].SequenceCompareTo(_last) > 0)
                {
                    isComplete = true; // Not a return: in a damaged file, the next pair is out of order.
                }
                else
                {
                    visit(rest[..key], rest.Slice(key, value));
                    pairs++;
                }

                previous = rest[..key];
                rest = rest[(key + value)..];
            }

            after = previous.ToArray();
        }

        return (pairs, hasSeenLaterCommit);

        void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
        {
            data.Write(key);
            data.Write(value);
            lengths.Add((key.Length, value.Length));
        }
    }

    private bool HasSameCompaction(BoltReader reader)
    {
        if (reader.Transaction == _commit.Transaction)
        {
            return true;
        }

        var now = BackendSummary.Read(reader);
        return (now.ScheduledCompaction, now.FinishedCompaction) == (summary.ScheduledCompaction, summary.FinishedCompaction);
    }

    private BackendChangedException Compacted() => new(file.Path, "a compaction is under way");
}
