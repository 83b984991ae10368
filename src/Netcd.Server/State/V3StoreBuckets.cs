using Netcd.Disk.Backend;
using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;

namespace Netcd.Server.State;

/// <summary>Stores the v3 keys, leases and alarms.</summary>
internal sealed class V3StoreBuckets : IBucketOwner
{
    private MvccLoader? _loader;

    public MvccStore Store { get; } = new();

    public IReadOnlyList<string> Buckets => MvccLoader.Buckets;

    public bool IsReplicated => true;

    public bool TryLoad(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (!MvccLoader.Owns(bucket, key))
        {
            return false;
        }

        (_loader ??= new MvccLoader()).Add(bucket, key, value);
        return true;
    }

    public void FinishLoad()
    {
        if (_loader is not null)
        {
            Store.Restore(_loader.Finish());
            _loader = null; // Or it would keep this data alive after the next restore.
        }
    }

    public IEnumerable<BucketSource> Freeze()
    {
        var snapshot = Store.Freeze();
        return Buckets.Select(name => new BucketSource(name, emit => snapshot.Read(name, emit)));
    }

    public void Restore(IBucketOwner loaded) => Store.Restore(((V3StoreBuckets)loaded).Store);
}
