using System.Buffers;
using Netcd.Disk.Backend;
using Netcd.Store.V2.Persistence;

namespace Netcd.Server.State;

/// <summary>A point-in-time view of the applied state. Immutable, so any thread may serialize it.</summary>
internal sealed class FrozenState
{
    private readonly V2StoreSnapshot _keys;

    public FrozenState(V2StoreSnapshot keys, IEnumerable<IBucketOwner> owners)
    {
        _keys = keys;
        var frozen = owners.SelectMany(static owner => owner.Freeze(), static (owner, bucket) => (owner.IsReplicated, bucket)).ToList();
        Buckets = Merge(frozen.Select(static part => part.bucket));
        ReplicatedBuckets = Merge(frozen.Where(static part => part.IsReplicated).Select(static part => part.bucket));
    }

    /// <summary>The content of the <c>db</c> file, without the membership.</summary>
    public IReadOnlyList<BucketSource> Buckets { get; }

    /// <summary>The part of it that is the same on every member.</summary>
    public IReadOnlyList<BucketSource> ReplicatedBuckets { get; }

    /// <summary>Writes the data of a snapshot: the v2 keys.</summary>
    public void WriteTo(IBufferWriter<byte> output) => _keys.WriteTo(output);

    /// <summary>Joins the parts of the shared bucket, which the writer sorts.</summary>
    private static BucketSource[] Merge(IEnumerable<BucketSource> parts) =>
    [
        .. parts.GroupBy(static part => part.Name).Select(static bucket => bucket.Count() == 1 ? bucket.First() : new(bucket.Key, take =>
        {
            foreach (var part in bucket)
            {
                part.Read(take);
            }
        })),
    ];
}
