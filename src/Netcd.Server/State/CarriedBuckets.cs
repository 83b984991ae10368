using Netcd.Disk.Backend;
using Netcd.Mvcc.Persistence;

namespace Netcd.Server.State;

/// <summary>
/// Preserves, unchanged, the metadata that etcd 3.5 left in <c>db</c> and needs if it takes over again. It accepts every key, so it must
/// be the last owner.
/// </summary>
internal sealed class CarriedBuckets : IBucketOwner
{
    private List<(string Bucket, byte[] Key, byte[] Value)> _pairs = []; // Immutable once loaded.

    public IReadOnlyList<string> Buckets { get; } = [MvccBuckets.Meta];

    public bool IsReplicated => false;

    public bool TryLoad(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _pairs.Add((bucket, key.ToArray(), value.ToArray()));
        return true;
    }

    public void FinishLoad()
    {
    }

    public IEnumerable<BucketSource> Freeze() => _pairs.GroupBy(static pair => pair.Bucket).Select(
        static bucket => new BucketSource(bucket.Key, emit =>
        {
            foreach (var (_, key, value) in bucket)
            {
                emit(key, value);
            }
        }));

    public void Restore(IBucketOwner loaded) => _pairs = ((CarriedBuckets)loaded)._pairs;
}
