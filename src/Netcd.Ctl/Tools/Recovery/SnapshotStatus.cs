using Netcd.Ctl.CommandLine;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Mvcc.Persistence;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The result of etcdutl's <c>snapshot status</c>.</summary>
/// <param name="Hash">The CRC-32C of all buckets.</param>
/// <param name="Revision">The revision of the newest stored change.</param>
/// <param name="TotalKey">The pairs in all buckets, as in etcd 3.5; not the number of keys.</param>
/// <param name="TotalSize">The size of the database.</param>
internal sealed record SnapshotStatus(uint Hash, long Revision, long TotalKey, long TotalSize)
{
    /// <exception cref="CommandException">The file is missing or corrupt.</exception>
    public static SnapshotStatus Read(string path)
    {
        if (!Path.Exists(path))
        {
            throw V3Exit.Fail($"stat {path}: no such file or directory");
        }

        try
        {
            using var file = SourceDirectory.Files.Open(path, FileOpenMode.Observe);
            var database = CompressedFileException.FindFormat(file) is { } format
                ? throw V3Exit.Fail(new CompressedFileException(path, format).Message)
                : new BoltFile(file);
            var (revision, pairs) = (0L, 0L);
            foreach (var bucket in database.Buckets)
            {
                bucket.Read((key, _) =>
                {
                    pairs++;
                    revision = bucket.Name == MvccBuckets.Keys ? StoredChange.RevisionOf(key) : revision;
                });
            }

            return new SnapshotStatus(database.Hash(), revision, pairs, database.Bytes);
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw V3Exit.Fail($"invalid database\n{problem.Message}");
        }
    }
}
