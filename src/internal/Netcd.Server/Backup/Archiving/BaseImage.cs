using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc.Persistence;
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

    /// <summary>Cuts both stores into parts. The caller adds to the manifest what the stores do not say.</summary>
    /// <param name="add">Gets each part with its number. The content is valid only during the call.</param>
    /// <param name="pace">May slow down the reading of buckets.</param>
    /// <param name="cancellationToken">Ends the hashing.</param>
    public BaseManifest WriteParts(
        Action<int, ReadOnlyMemory<byte>> add, Func<IEnumerable<BucketSource>, BucketSource[]> pace, CancellationToken cancellationToken)
    {
        var parts = 0;
        var bytes = 0L;
        var output = new ChunkWriter(BaseManifest.PartBytes, part =>
        {
            add(parts++, part);
            bytes += part.Length;
        });
        State.WriteTo(output);
        output.Flush();
        var v2Parts = parts;
        SnapshotBackend.Write(Index, Cluster, pace(State.Buckets.Where(static bucket => bucket.Name != MvccBuckets.Tokens)), output);
        output.Flush();
        var hash = StateHashes.OfState(V2Roots, pace(State.ReplicatedBuckets), cancellationToken);
        var head = new ChainHead(Last.Point, Segments: 0, LogBytes: 0);
        return new BaseManifest(Last.Point, head, v2Parts, parts, bytes, LeaseTtlSecondsMin: 0, hash, HistoryStartMs: 0);
    }
}
