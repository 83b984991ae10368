using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;

namespace Netcd.Disk.Backend;

/// <summary>
/// The v3 data in a <c>db</c> at one point in time, opened by a reader other than its member. The member may keep running: its later
/// commits are skipped (<see cref="FrozenKeyBucket"/>).
/// </summary>
public sealed class StoredV3Data : IDisposable
{
    private readonly IFile _file;

    private StoredV3Data(IFile file, BackendSummary summary, IReadOnlyList<BucketSource> buckets)
    {
        _file = file;
        Summary = summary;
        Buckets = buckets;
    }

    /// <summary>The index of the last log entry applied to the data; 0 if etcd has not written it yet.</summary>
    public ulong Index => Summary.Index ?? 0;

    /// <summary>
    /// All buckets except those of the membership; empty if all data is in the log. Reading one may throw
    /// <see cref="BackendChangedException"/>.
    /// </summary>
    public IReadOnlyList<BucketSource> Buckets { get; private set; }

    internal BackendSummary Summary { get; }

    public void Dispose() => _file.Dispose();

    /// <summary>Opens a file of netcd or of etcd.</summary>
    /// <exception cref="DataDirectoryException">The file is corrupt.</exception>
    /// <exception cref="BackendChangedException">A running member commits too often.</exception>
    public static StoredV3Data Open(IFileSystem fileSystem, string path)
    {
        var file = fileSystem.Open(path, FileOpenMode.Observe);
        try
        {
            return new LiveBoltFile(file).ReadOneCommit(commit => Read(file, commit));
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Sets the <see cref="UsersMarker"/>, so that a netcd on a copy enforces the users of an etcd too.</summary>
    internal void EnforceUsersOfEtcd() =>
        Buckets = [.. Buckets.Select(static bucket => BackendCheckpoint.WithUsersMarker(bucket, isSet: true))];

    /// <summary>Copies the small buckets now, because a member overwrites their pairs.</summary>
    private static StoredV3Data Read(IFile file, BoltReader commit)
    {
        BackendChecksums.Verify(commit);
        var summary = BackendSummary.Read(commit);
        var keys = new FrozenKeyBucket(file, commit, summary);
        var names = summary.HasV3Data || summary.HasAuthState ? commit.Buckets.Except(BackendMembership.Buckets) : [];
        return new StoredV3Data(
            file, summary, [.. names.Select(name => name == BackendSchema.KeyBucket ? new BucketSource(name, keys.Read) : Copy(name))]);

        BucketSource Copy(string name) => BucketSource.Of(commit.ReadBucket(name));
    }
}
