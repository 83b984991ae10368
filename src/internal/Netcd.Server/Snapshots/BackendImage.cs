using System.Buffers;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc.Persistence;
using Netcd.Raft.Log;
using Netcd.Server.State;
using Netcd.Server.Storage;

namespace Netcd.Server.Snapshots;

/// <summary>A point-in-time image of the <c>db</c> file of a snapshot. Immutable: any thread may write it out, repeatedly.</summary>
/// <remarks>Hold the store's values from before it is captured.</remarks>
public sealed class BackendImage
{
    private readonly ulong _index;
    private readonly BackendMembership _cluster;
    private readonly FrozenState _state;

    private BackendImage(ulong index, BackendMembership cluster, FrozenState state) =>
        (_index, _cluster, _state) = (index, cluster, state);

    /// <summary>The revision of the v3 keys in it.</summary>
    public long Revision { get; private init; }

    /// <summary>Captures the current state. Driver thread only.</summary>
    internal static BackendImage Capture(EntryId applied, AppliedState state) =>
        new(applied.Index, state.Cluster.ToBackend(applied.Term), state.Freeze()) { Revision = state.V3Store.CurrentRevision };

    /// <summary>Without the tokens: a restore must not revive them.</summary>
    private BucketSource[] Buckets => [.. _state.Buckets.Where(static bucket => bucket.Name != MvccBuckets.Tokens)];

    public void Write(IBufferWriter<byte> output) => SnapshotBackend.Write(_index, _cluster, Buckets, output);

    /// <summary>The same as background work, while it is not urgent.</summary>
    internal void Write(IBufferWriter<byte> output, BackgroundPacer pacer, Func<bool> isUrgent) =>
        SnapshotBackend.Write(_index, _cluster, pacer.Pace(Buckets, isUrgent), output);

    /// <summary>Computes etcd's hash of the whole content.</summary>
    public uint Hash(CancellationToken cancellationToken) => SnapshotBackend.Hash(_cluster, _state.ReplicatedBuckets, cancellationToken);

    /// <summary>Computes the size in bytes. Scans all keys, but reads no value.</summary>
    public long Measure() => SnapshotBackend.Measure(_cluster, Buckets);
}
