using Netcd.Client.V3.Messages;
using Netcd.Mvcc.Records;
using Netcd.Server.Backup.Archive;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;

namespace Netcd.Ctl.Tools.Past;

/// <summary>A change that the replay of a backup has just applied. Its values are still on disk.</summary>
internal readonly record struct ReplayedChange(ArchivePoint Before, KeyRecord Record, KeyRecord? Previous)
{
    /// <summary>Moves the replay on, and yields the changes after a revision that it still has.</summary>
    public static IEnumerable<ReplayedChange> Read(ArchiveReplay replay, KeySelection keys, long after, PointInTime until)
    {
        var range = new KeyRange(keys.Range.Key.Memory, keys.Range.End.Memory);
        var before = replay.Point;
        do
        {
            var store = replay.V3Store;
            while (after < store.CurrentRevision && store.ReadChanges(range, after + 1, revisionsMax: 1, withPrevious: true) is { } batch)
            {
                after = batch.Next - 1;
                foreach (var (record, previous) in batch.Changes)
                {
                    if (keys.Contains(record.Key))
                    {
                        yield return new ReplayedChange(before, record, previous);
                    }
                }
            }

            before = replay.Point;
        }
        while (replay.MoveNext(until));
    }

    public PastChange ReadValues() => new(PastPoint.Of(Before), PairOf(Record), Previous is { } old ? PairOf(old) : null);

    private static KeyValue PairOf(KeyRecord record)
    {
        var pair = KeyValue.Parser.ParseFrom(record.ReadStored());
        pair.ModRevision = record.Revision.Main; // A tombstone stores none.
        return pair;
    }
}
