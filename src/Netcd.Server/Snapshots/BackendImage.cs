using System.Buffers;
using Netcd.Disk.Backend;
using Netcd.Server.Membership;
using Netcd.Server.State;

namespace Netcd.Server.Snapshots;

/// <summary>The <c>db</c> file that a snapshot of one moment would have. Immutable; any thread may write it, and again.</summary>
public sealed class BackendImage
{
    private readonly ulong _index;
    private readonly BackendCluster _cluster;
    private readonly FrozenState _state;

    private BackendImage(ulong index, BackendCluster cluster, FrozenState state) =>
        (_index, _cluster, _state) = (index, cluster, state);

    /// <summary>The file that a snapshot of now would have. Driver thread.</summary>
    internal static BackendImage Of(ulong appliedIndex, AppliedState state) =>
        new(appliedIndex, ClusterViewReader.Read(state.Keys).ToBackend(), state.Freeze());

    public void Write(IBufferWriter<byte> output) => SnapshotBackend.WriteBackup(_index, _cluster, _state.Buckets, output);

    /// <summary>etcd's sum of all that is in it.</summary>
    public uint Hash() => SnapshotBackend.Hash(_cluster, _state.ReplicatedBuckets);

    /// <summary>How long it is. Takes about as long as to write it.</summary>
    public long Measure()
    {
        var counter = new CountingWriter();
        Write(counter);
        return counter.Bytes;
    }
}
