using Netcd.Disk.Backend.Schema;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Server.State;
using Netcd.Store.V2.Tree;

namespace Netcd.Server.Backup.Archiving;

/// <summary>The frozen stores from which a base is written.</summary>
internal sealed record BaseImage(ulong Index, ArchivedEntry Last, FrozenState State, BackendMembership Cluster, StoreNode[] V2Roots)
{
    /// <summary>Freezes the stores, on the thread that applies entries to them.</summary>
    /// <param name="state">The stores.</param>
    /// <param name="applied">The last entry that they include.</param>
    /// <param name="last">The last write among those entries.</param>
    public static BaseImage Of(AppliedState state, EntryId applied, ArchivedEntry last) => new(
        applied.Index, last with { Point = last.Point with { Revision = state.V3Store.CurrentRevision } }, state.Freeze(),
        state.Cluster.ToBackend(applied.Term), StateHashes.V2RootsOf(state.V2Store));
}
