using System.Buffers;
using Netcd.Disk.Backend;
using Netcd.Mvcc.Persistence;
using Netcd.Raft.Log;
using Netcd.Server.State;

namespace Netcd.Server.Snapshots;

/// <summary>A point-in-time image of the <c>db</c> file of a snapshot. Immutable: any thread may write it out, repeatedly.</summary>
public sealed class BackendImage
{
    private readonly ulong _index;
    private readonly BackendMembership _cluster;
    private readonly FrozenState _state;

    private BackendImage(ulong index, BackendMembership cluster, FrozenState state) =>
        (_index, _cluster, _state) = (index, cluster, state);

    /// <summary>Captures the current state. Driver thread only.</summary>
    internal static BackendImage Capture(EntryId applied, AppliedState state) =>
        new(applied.Index, state.Cluster.View.ToBackend(applied.Term), state.Freeze());

    /// <summary>Writes the file without the tokens: a restore must not revive them.</summary>
    public void Write(IBufferWriter<byte> output) =>
        SnapshotBackend.WriteBackup(
            _index, _cluster, [.. _state.Buckets.Where(static bucket => bucket.Name != MvccBuckets.Tokens)], output);

    /// <summary>Computes etcd's hash of the whole content.</summary>
    public uint Hash() => SnapshotBackend.Hash(_cluster, _state.ReplicatedBuckets);

    /// <summary>Computes the size in bytes. Takes about as long as writing it.</summary>
    public long Measure()
    {
        var counter = new ByteCountingWriter();
        Write(counter);
        return counter.Bytes;
    }
}
