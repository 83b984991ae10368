namespace Netcd.Mvcc.Records;

/// <summary>A running total of the records that a compaction can remove: tombstones, and superseded or deleted values.</summary>
/// <param name="Records">Their number.</param>
/// <param name="Bytes">Their <see cref="KeyRecord.FileBytes"/>.</param>
internal readonly record struct StaleTotal(long Records, long Bytes)
{
    public StaleTotal Add(KeyRecord record) => new(Records + 1, Bytes + record.FileBytes);
}
