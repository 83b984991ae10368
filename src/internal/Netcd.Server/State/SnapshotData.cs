using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using Netcd.Disk;
using Netcd.Disk.Backend.Schema;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;

namespace Netcd.Server.State;

/// <summary>The v2 store of a snapshot. etcd 3.8 leaves it out, so it is made from the members in <c>db</c>, as etcd 3.7 does.</summary>
internal static class SnapshotData
{
    /// <summary>Returns null if there is no snapshot.</summary>
    /// <exception cref="MemberStartException">A member in <c>db</c> is malformed.</exception>
    public static IEnumerable<ReadOnlyMemory<byte>>? Open(RecoveredState log) =>
        log.Membership is { } cluster ? [Encode(cluster)] : log.OpenSnapshotData?.Invoke();

    /// <exception cref="MemberStartException">A member is malformed.</exception>
    public static ReadOnlyMemory<byte> Encode(BackendMembership cluster)
    {
        try
        {
            var view = new ClusterView
            {
                Members = cluster.Members.ToImmutableSortedDictionary(
                    static member => member.Key, static member => MemberJson.Read(member.Value, new MemberRecord { Id = member.Key })),
                Removed = [.. cluster.Removed],
                Version = cluster.Version,
            };
            var output = new ArrayBufferWriter<byte>();
            ClusterState.CreateV2Store(view).Freeze().WriteTo(output);
            return output.WrittenMemory;
        }
        catch (JsonException malformed)
        {
            throw new MemberStartException($"db has invalid member JSON: {malformed.Message}");
        }
    }
}
