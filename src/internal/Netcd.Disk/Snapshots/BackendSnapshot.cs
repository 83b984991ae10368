using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;

namespace Netcd.Disk.Snapshots;

/// <summary>An etcd's <c>db</c> as a snapshot at its own index. etcd 3.8 writes no <c>.snap</c> file, and has no v2 data.</summary>
/// <remarks>The WAL's last marker will not do: <c>db</c> is ahead of it, and the members at the marker have no URLs.</remarks>
/// <param name="Metadata">The last entry that the file includes, and the members there.</param>
/// <param name="Membership">The members and the cluster version.</param>
/// <param name="IsReceived">Whether the file came from a leader, and has not replaced <c>db</c> yet.</param>
internal sealed record BackendSnapshot(SnapshotMetadata Metadata, BackendMembership Membership, bool IsReceived)
{
    private const string ReceivedSuffix = $"{SnapshotName.Suffix}.{BackendFile.Name}";

    /// <summary>Reads those of a directory, the newest first. A member may be writing to it.</summary>
    public static List<BackendSnapshot> List(IFileSystem fileSystem, string directory) =>
    [
        .. (fileSystem.DirectoryExists(directory) ? fileSystem.List(directory) : [])
            .Where(static name => name == BackendFile.Name || name.EndsWith(ReceivedSuffix, StringComparison.Ordinal))
            .Select(name => TryRead(fileSystem, Path.Combine(directory, name), isReceived: name != BackendFile.Name))
            .OfType<BackendSnapshot>().OrderByDescending(static snapshot => snapshot.Metadata.Id.Index),
    ];

    private static BackendSnapshot? TryRead(IFileSystem fileSystem, string path, bool isReceived)
    {
        try
        {
            if (!EtcdFeatures.Of(StorageVersion.Read(fileSystem, path)).NeedsNoSnapshotFile)
            {
                return null;
            }

            using var file = fileSystem.Open(path, FileOpenMode.Observe);
            return new LiveBoltFile(file).ReadOneCommit(commit => isReceived || !commit.IsFromNetcd ? Read(commit, isReceived) : null);
        }
        catch (IOException)
        {
            return null; // Whoever needs the file reports that.
        }
    }

    private static BackendSnapshot? Read(BoltReader commit, bool isReceived)
    {
        var cluster = BackendMembership.Read(commit);
        var metadata = new SnapshotMetadata
        {
            Id = new EntryId(cluster.Term, BackendSummary.Read(commit).Index ?? 0),
            Voters = [.. cluster.Members.Keys.Except(cluster.Learners).Order()],
            Learners = [.. cluster.Learners],
        };
        return metadata is { Id.Index: > 0, Voters.IsEmpty: false } ? new BackendSnapshot(metadata, cluster, isReceived) : null;
    }
}
