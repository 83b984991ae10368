using Netcd.Disk.Backend;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Persistence;

namespace Netcd.Server.Backup;

/// <summary>Reads parts of the v3 data in a database, without keeping its keys.</summary>
public static class StoredBuckets
{
    public static V3AuthState ReadAuth(IReadOnlyList<BucketSource> buckets) =>
        Load(buckets, [MvccBuckets.Auth, MvccBuckets.Users, MvccBuckets.Roles]).Auth;

    /// <summary>Loads some of the buckets into a store, as a starting member does.</summary>
    /// <exception cref="MvccFormatException">A pair is malformed.</exception>
    public static MvccStore Load(IReadOnlyList<BucketSource> buckets, IEnumerable<string> names)
    {
        var loader = new MvccLoader();
        foreach (var bucket in names.SelectMany(name => buckets.Where(bucket => bucket.Name == name)))
        {
            bucket.Read((key, value) => loader.Add(bucket.Name, key, value));
        }

        return loader.Finish();
    }

    /// <summary>Returns the store's current revision.</summary>
    public static long ReadRevision(IReadOnlyList<BucketSource> buckets)
    {
        var revision = Load(buckets, [MvccBuckets.Meta]).CurrentRevision;
        foreach (var keys in buckets.Where(static bucket => bucket.Name == MvccBuckets.Keys))
        {
            if (keys.FindLastKey is null)
            {
                (keys.Measure ?? keys.Read)((key, _) => revision = Math.Max(revision, StoredChange.RevisionOf(key)));
            }
            else if (keys.FindLastKey() is { } last)
            {
                revision = Math.Max(revision, StoredChange.RevisionOf(last));
            }
        }

        return revision;
    }
}
