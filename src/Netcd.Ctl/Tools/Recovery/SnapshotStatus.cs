using System.Text;
using Netcd.Ctl.Output;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Mvcc.Persistence;
using Netcd.Server.Backup;
using Netcd.Wire;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The result of etcdutl's <c>snapshot status</c>.</summary>
/// <param name="Hash">The CRC-32C of all bucket names, keys and values.</param>
/// <param name="Revision">The revision of the newest stored change.</param>
/// <param name="TotalKey">The keys that exist; up to etcdutl 3.5, the pairs in all buckets.</param>
/// <param name="TotalSize">The size of the database.</param>
/// <param name="Version">The storage version; null before 3.6.</param>
internal sealed record SnapshotStatus(uint Hash, long Revision, long TotalKey, long TotalSize, string? Version)
{
    /// <exception cref="CommandException">The file is missing or corrupt.</exception>
    public static SnapshotStatus Read(string path, IFileSystem files, bool countsKeys) => DatabaseFile.Read(path, files, database =>
    {
        var (hash, revision, pairs, version) = (0U, 0L, 0L, default(string));
        foreach (var bucket in database.Buckets)
        {
            hash = Crc32C.Update(hash, Encoding.ASCII.GetBytes(bucket.Name));
            bucket.Read((key, value) =>
            {
                hash = Crc32C.Update(Crc32C.Update(hash, key), value);
                pairs++;
                revision = bucket.Name == MvccBuckets.Keys ? StoredChange.RevisionOf(key) : revision;
                version = bucket.Name == MvccBuckets.Meta && key.SequenceEqual("storageVersion"u8)
                    ? Encoding.ASCII.GetString(value)
                    : version;
            });
        }

        return new SnapshotStatus(hash, revision, countsKeys ? CountKeys(database.Buckets) : pairs, database.Bytes, version);
    });

    private static int CountKeys(IReadOnlyList<BucketSource> buckets)
    {
        var keys = new HashSet<string>(StringComparer.Ordinal);
        StoredChange.ReadAll(buckets, change =>
        {
            var key = Encoding.Latin1.GetString(change.Key);
            _ = change.IsTombstone ? keys.Remove(key) : keys.Add(key);
        });
        return keys.Count;
    }
}
