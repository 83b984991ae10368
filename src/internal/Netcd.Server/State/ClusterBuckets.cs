using System.Text;
using System.Text.Json;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Transport;

namespace Netcd.Server.State;

/// <summary>Loads the cluster's buckets.</summary>
/// <remarks>They are written from a <see cref="BackendMembership"/>, also by a member that keeps no other bucket.</remarks>
internal sealed class ClusterBuckets(ClusterState state) : IBucketOwner
{
    public IReadOnlyList<string> Buckets { get; } =
        [BackendMembership.MembersBucket, BackendMembership.RemovedBucket, BackendMembership.ClusterBucket];

    public bool IsReplicated => true;

    public ClusterState State => state;

    /// <summary>What has been loaded, without its index.</summary>
    public StoredCluster Loaded { get; private set; } = StoredCluster.None;

    public bool TryLoad(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (bucket is BackendMembership.MembersBucket or BackendMembership.RemovedBucket)
        {
            Loaded = ClusterKeys.TryParseId(key, out var id) ? Loaded with { Ids = Loaded.Ids.Add(id) } : Loaded;
            return true;
        }

        if (bucket != BackendMembership.ClusterBucket)
        {
            return false;
        }

        if (key.SequenceEqual(BackendMembership.VersionKey) && EtcdVersion.TryParse(Encoding.UTF8.GetString(value), out var version))
        {
            Loaded = Loaded with { Version = version };
        }
        else if (key.SequenceEqual(BackendMembership.DowngradeKey))
        {
            Loaded = Loaded with { Downgrade = ReadDowngrade(value.ToArray()) };
        }

        return true;
    }

    public void FinishLoad()
    {
    }

    public IEnumerable<BucketSource> Freeze() => [];

    public void Restore(IBucketOwner loaded) => state.Restore(((ClusterBuckets)loaded).State);

    private static DowngradeJob ReadDowngrade(byte[] json)
    {
        try
        {
            return DowngradeJob.Parse(json);
        }
        catch (JsonException malformed)
        {
            throw new MemberStartException(
                $"db has an invalid downgrade record: {malformed.Message} Run \"netcdctl recover\".");
        }
    }
}
