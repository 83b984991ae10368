using Netcd.Mvcc.Records;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Compaction;

/// <summary>Tells the writer of the file which records a compaction has left. Immutable: any thread may read it.</summary>
public sealed class CompactedHistory
{
    private readonly BlockList _blocks;

    internal CompactedHistory(BlockList blocks, long revision, ValuePins readers) =>
        (_blocks, Revision, Readers) = (blocks, revision, readers);

    /// <summary>The compacted revision. All records from it on are left.</summary>
    public long Revision { get; }

    /// <summary>Those who may still read the values that the compaction removes.</summary>
    public ValuePins Readers { get; }

    /// <summary>Lists the records below <see cref="Revision"/> that are left, in order.</summary>
    public IEnumerable<Revision> ListSurvivors(long from)
    {
        foreach (var record in new RecordCursor(_blocks, from, Revision - 1))
        {
            if (record.Survives(Revision))
            {
                yield return record.Revision;
            }
        }
    }
}
