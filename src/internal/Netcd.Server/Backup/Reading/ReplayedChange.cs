using Netcd.Mvcc.Records;
using Netcd.Server.Backup.Archive;
using Netcd.Store.V2.Tree;

namespace Netcd.Server.Backup.Reading;

/// <summary>A change of one key that a replay has just applied.</summary>
/// <param name="Before">The point in time before its write.</param>
/// <param name="State">Is at the point in time after it, until the next change is read.</param>
public closed record ReplayedChange(ArchivePoint Before, PastState State)
{
    /// <summary>Its values are still on disk.</summary>
    public sealed record OfV3(ArchivePoint Before, PastState State, KeyRecord Record, KeyRecord? Previous) : ReplayedChange(Before, State);

    /// <summary>A side is null where the key does not exist.</summary>
    public sealed record OfV2(ArchivePoint Before, PastState State, StoreNode? Node, StoreNode? Previous) : ReplayedChange(Before, State);
}
