using System.Text;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Files;
using Netcd.Raft;

namespace Netcd.Disk.Backend.Schema;

/// <summary>The version of a directory's formats. etcd 3.6 and later record it in <c>db</c> before they write anything newer.</summary>
public static class StorageVersion
{
    public static readonly Version NewestKnown = new(3, 7);

    /// <summary>Call it before judging a <c>db</c> or any file of its directory. Passes a file that is missing or corrupt.</summary>
    /// <exception cref="UnknownFormatException">The version is newer than those that netcd can read.</exception>
    public static void RequireKnown(IFileSystem fileSystem, string backend)
    {
        if (Read(fileSystem, backend) is { } version && version > NewestKnown)
        {
            throw new UnknownFormatException(backend, $"it is of etcd {version}, and netcd reads the files of {NewestKnown} at most");
        }
    }

    /// <summary>Returns the major and minor version. Null if the file has none, is missing or is corrupt.</summary>
    /// <remarks>etcd copies it from the cluster version, up to four seconds later. Until then, the cluster version stands in.</remarks>
    public static Version? Read(IFileSystem fileSystem, string backend)
    {
        if (!fileSystem.FileExists(backend))
        {
            return null;
        }

        try
        {
            using var file = fileSystem.Open(backend, FileOpenMode.Observe);
            var reader = new BoltReader(file);
            if (Find(reader, BackendSchema.MetaBucket, BackendSchema.StorageVersionKey) is { } stored)
            {
                return stored;
            }

            var cluster = Find(reader, BackendMembership.ClusterBucket, BackendSchema.ClusterVersionKey);
            return EtcdFeatures.Of(cluster).HasStorageVersion ? cluster : null;
        }
        catch (DataDirectoryException)
        {
            return null; // Whoever needs the file reports that.
        }
    }

    /// <summary>Returns the major and minor version of the cluster that has written an intact file; null if it names none.</summary>
    public static Version? ReadClusterVersion(IFileSystem fileSystem, string backend)
    {
        using var file = fileSystem.Open(backend, FileOpenMode.Observe);
        return Find(new BoltReader(file), BackendMembership.ClusterBucket, BackendSchema.ClusterVersionKey);
    }

    private static Version? Find(BoltReader reader, string bucket, string key) =>
        reader.ReadValue(bucket, key) is { } text && Version.TryParse(Encoding.ASCII.GetString(text), out var version)
            ? new Version(version.Major, version.Minor)
            : null;
}
