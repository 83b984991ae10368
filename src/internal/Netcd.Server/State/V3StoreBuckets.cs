using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;
using Netcd.Wire.Buckets;

namespace Netcd.Server.State;

/// <summary>Stores the v3 keys, leases, alarms, users, roles and tokens.</summary>
internal sealed class V3StoreBuckets(bool keepsValues) : IBucketOwner
{
    private MvccLoader? _loader;
    private bool _hasUsersMarker; // The meta bucket is loaded first.

    public MvccStore Store { get; } = new();

    public IReadOnlyList<string> Buckets => MvccLoader.Buckets;

    public bool IsReplicated => true;

    public bool TryLoad(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (bucket == MvccBuckets.Meta && key.SequenceEqual(UsersMarker.Key))
        {
            return _hasUsersMarker = true;
        }

        if (!MvccLoader.Owns(bucket, key) || (!_hasUsersMarker && bucket is MvccBuckets.Auth or MvccBuckets.Users or MvccBuckets.Roles))
        {
            return false;
        }

        (_loader ??= new MvccLoader(keepsValues)).Add(bucket, key, value);
        return true;
    }

    /// <inheritdoc cref="HeaderVisitor"/>
    public void LoadHeader(RevisionKey key, ReadOnlySpan<byte> header, int storedBytes) =>
        (_loader ??= new MvccLoader(keepsValues)).AddChange(key, header, storedBytes);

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
        List<BucketSource> buckets =
        [
            .. Buckets.Where(name => name != MvccBuckets.Keys && (name != MvccBuckets.Tokens || Store.Tokens.Count > 0)).Select(SourceOf),
            SourceOf(MvccBuckets.Keys) with { Measure = snapshot.MeasureKeys, ReadAfter = snapshot.ReadKeysAfter },
        ];
        return Store.Auth.IsUsed ? [.. buckets, new BucketSource(MvccBuckets.Meta, static emit => emit(UsersMarker.Key, []))] : buckets;

        BucketSource SourceOf(string name) => new(name, emit => snapshot.Read(name, emit));
    }

    public void Restore(IBucketOwner loaded) => Store.Restore(((V3StoreBuckets)loaded).Store);
}
