using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;
using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Indexing;
using Netcd.Server.State;
using Netcd.Store.V2.Tree;
using Netcd.Wire.Buckets;

namespace Netcd.Server.Backup.Archiving;

/// <summary>The frozen stores from which a base is written, and the running v3 store, whose sorted keys become its index.</summary>
internal sealed record BaseImage(
    ulong Index, ArchivedEntry Last, FrozenState State, BackendMembership Cluster, StoreNode[] V2Roots, MvccReader Store)
{
    /// <summary>Freezes the stores, on the thread that applies entries to them.</summary>
    /// <param name="state">The stores.</param>
    /// <param name="applied">The last entry that they include.</param>
    /// <param name="last">The last write among those entries.</param>
    public static BaseImage Of(AppliedState state, EntryId applied, ArchivedEntry last) => new(
        applied.Index, last with { Point = last.Point with { Revision = state.V3Store.CurrentRevision } }, state.Freeze(),
        state.Cluster.ToBackend(applied.Term), StateHashes.V2RootsOf(state.V2Store), state.V3Store);

    /// <summary>Cuts both stores into parts, and adds their index. The caller adds to the manifest what the stores do not say.</summary>
    /// <param name="add">Gets each object with its number. The content is valid only during the call.</param>
    /// <param name="pace">May slow down the reading of buckets.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    public BaseManifest WriteParts(
        Action<int, ReadOnlyMemory<byte>, ObjectEnvelope> add, Func<IEnumerable<BucketSource>, BucketSource[]> pace,
        CancellationToken cancellationToken)
    {
        using var index = new BaseIndexWriter((number, content) => add(number, content, ObjectEnvelope.Zstandard));
        index.AddKeys(Store, Last.Point.Revision, State.Buckets.FirstOrDefault(static bucket => bucket.Name == MvccBuckets.Leases));
        var parts = 0;
        var v2Parts = int.MaxValue;
        var bytes = 0L;
        var output = new ChunkWriter(BaseManifest.PartBytes, part =>
        {
            if (parts >= v2Parts)
            {
                index.AddPart(parts, part.Span);
            }

            add(parts++, part, ObjectEnvelope.Brotli);
            bytes += part.Length;
        });
        State.WriteTo(output);
        output.Flush();
        v2Parts = parts;
        var hash = StateHashes.OfStateWhile(V2Roots, WriteBackend, pace(State.ReplicatedBuckets), cancellationToken);
        index.Finish();
        var head = new ChainHead(Last.Point, Segments: 0, LogBytes: 0);
        return new BaseManifest(Last.Point, head, v2Parts, parts, bytes, LeaseTtlSecondsMin: 0, hash, HistoryStartMs: 0);

        void WriteBackend(PairVisitor hashKey)
        {
            var buckets = State.Buckets.Where(static bucket => bucket.Name != MvccBuckets.Tokens)
                .Select(bucket => bucket.Name == MvccBuckets.Keys ? Tap(bucket, hashKey) : bucket);
            SnapshotBackend.Write(Index, Cluster, pace(buckets), output);
            output.Flush();
        }
    }

    /// <summary>Shows each pair to a second visitor, once: the pass that only counts the pages does not use <c>Read</c>.</summary>
    private static BucketSource Tap(BucketSource bucket, PairVisitor second) =>
        bucket with { Measure = bucket.Measure ?? bucket.Read, Read = visit => bucket.Read(visit + second) };
}
