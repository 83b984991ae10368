using Netcd.Wire.Buckets;

namespace Netcd.Mvcc.Records;

/// <summary>Reads records without their long values, compacted or not, for the saved index. Any thread.</summary>
internal sealed class RecordHeaders(BlockList blocks)
{
    /// <inheritdoc cref="HeaderSource"/>
    public void Read(RevisionKey first, RevisionKey last, HeaderVisitor visit)
    {
        for (var position = FindBlock(first); position < blocks.Count; position++)
        {
            var block = blocks[position];
            for (var start = 0; start < block.UsedWords;)
            {
                var record = block.At(start);
                start += record.Words;
                var key = KeyOf(record);
                if (IsBefore(last, key))
                {
                    return;
                }

                if (!IsBefore(key, first))
                {
                    visit(key, record.Inline, record.StoredBytes);
                }
            }
        }
    }

    private static RevisionKey KeyOf(KeyRecord record) => new(record.Main, record.Revision.Sub, record.IsTombstone);

    private static bool IsBefore(RevisionKey left, RevisionKey right) =>
        left.Main < right.Main || (left.Main == right.Main && left.Sub < right.Sub);

    /// <summary>Searches by the sub revision too, since one deletion can fill thousands of blocks.</summary>
    private int FindBlock(RevisionKey first)
    {
        var (low, high) = (0, blocks.Count);
        while (high - low > 1)
        {
            var middle = (low + high) / 2;
            var block = blocks[middle];
            (low, high) = block.UsedWords == 0 || IsBefore(first, KeyOf(block.At(start: 0))) ? (low, middle) : (middle, high);
        }

        return low;
    }
}
