using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;

namespace Netcd.Server.State;

/// <summary>
/// Preserves, unchanged, what etcd left in <c>db</c> and needs if it takes over again: the metadata of 3.5, and users and roles
/// without the <see cref="UsersMarker"/> until the cluster has its own. It accepts every key, so it must be the last owner.
/// </summary>
internal sealed class CarriedBuckets(MvccReader revisions) : IBucketOwner
{
    private List<(string Bucket, byte[] Key, byte[] Value)> _pairs = []; // Immutable once loaded.

    public IReadOnlyList<string> Buckets { get; } = [MvccBuckets.Meta, MvccBuckets.Auth, MvccBuckets.Roles, MvccBuckets.Users];

    public bool IsReplicated => false;

    /// <summary>Whether it has users or roles of an etcd, which this member does not enforce. Any thread.</summary>
    public bool HasInactiveUsers =>
        !revisions.Auth.IsUsed && _pairs.Exists(static pair => pair.Bucket is MvccBuckets.Users or MvccBuckets.Roles);

    public bool TryLoad(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _pairs.Add((bucket, key.ToArray(), value.ToArray()));
        return true;
    }

    public void FinishLoad()
    {
    }

    public IEnumerable<BucketSource> Freeze() => _pairs
        .Where(pair => pair.Bucket == MvccBuckets.Meta || !revisions.Auth.IsUsed)
        .GroupBy(static pair => pair.Bucket)
        .Select(static bucket => new BucketSource(bucket.Key, emit =>
        {
            foreach (var (_, key, value) in bucket)
            {
                emit(key, value);
            }
        }));

    public void Restore(IBucketOwner loaded) => _pairs = ((CarriedBuckets)loaded)._pairs;
}
