using System.Text;
using Netcd.Ctl.CommandLine;
using Netcd.Mvcc.Persistence;
using Netcd.Server.Backup;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The result of etcdutl's <c>snapshot status</c>.</summary>
/// <param name="Hash">The CRC-32C of all buckets.</param>
/// <param name="Revision">The revision of the newest stored change.</param>
/// <param name="TotalKey">The pairs in all buckets, as in etcd 3.5; not the number of keys.</param>
/// <param name="TotalSize">The size of the database.</param>
/// <param name="Version">The storage version; null before 3.6.</param>
internal sealed record SnapshotStatus(uint Hash, long Revision, long TotalKey, long TotalSize, string? Version)
{
    /// <exception cref="CommandException">The file is missing or corrupt.</exception>
    public static SnapshotStatus Read(string path) => DatabaseFile.Read(path, database =>
    {
        var (revision, pairs, version) = (0L, 0L, default(string));
        foreach (var bucket in database.Buckets)
        {
            bucket.Read((key, value) =>
            {
                pairs++;
                revision = bucket.Name == MvccBuckets.Keys ? StoredChange.RevisionOf(key) : revision;
                version = bucket.Name == MvccBuckets.Meta && key.SequenceEqual("storageVersion"u8)
                    ? Encoding.ASCII.GetString(value)
                    : version;
            });
        }

        return new SnapshotStatus(database.Hash(), revision, pairs, database.Bytes, version);
    });
}
