namespace Netcd.Mvcc.History;

/// <summary>A batch of the change history of a key range.</summary>
/// <param name="Changes">The changes in revision order. A revision is never split across batches.</param>
/// <param name="Next">The revision to resume from. All requested changes before it have been read.</param>
/// <param name="Revision">The current revision at the time of the read.</param>
public sealed record MvccChangeBatch(IReadOnlyList<MvccChange> Changes, long Next, long Revision);
