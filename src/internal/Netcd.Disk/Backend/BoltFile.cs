using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend;

/// <summary>A bbolt file of any program that nothing writes to: a saved snapshot, or the <c>db</c> of a stopped member.</summary>
public sealed class BoltFile
{
    private readonly BoltReader _reader;

    /// <param name="file">The file, which the caller keeps open while it reads the buckets.</param>
    /// <param name="matchesHash">Whether a hash has vouched for all bytes, which saves a pass. Each node is verified as it is read.</param>
    /// <exception cref="DataDirectoryException">It is not a bbolt file, or fails netcd's checksums.</exception>
    public BoltFile(IFile file, bool matchesHash = false)
    {
        var reader = _reader = new BoltReader(file);
        if (matchesHash)
        {
            BackendChecksums.VerifyRoot(reader);
        }
        else
        {
            BackendChecksums.Verify(reader);
        }

        Bytes = reader.EndOffset;
        IsFromNetcd = reader.IsFromNetcd;
        IsCurrent = BackendSummary.Read(reader).IsCurrent;
        Buckets =
        [
            .. reader.Buckets.Select(name => new BucketSource(name, visit => reader.ReadPairs(name, visit))
            {
                FindLastKey = () => reader.FindLastKey(name),
            }),
        ];
    }

    /// <summary>The size of all pages, used or free.</summary>
    public long Bytes { get; }

    /// <summary>Whether netcd was the last to write to the file.</summary>
    public bool IsFromNetcd { get; }

    /// <summary>False if netcd 0.1.0 has recorded that its log may have many more v3 writes.</summary>
    public bool? IsCurrent { get; }

    /// <summary>All buckets in order, exactly as stored.</summary>
    public IReadOnlyList<BucketSource> Buckets { get; }

    /// <inheritdoc cref="BoltReader.ReadSlice"/>
    public bool ReadSlice(string bucket, byte[] after, long bytes, PairVisitor visit) => _reader.ReadSlice(bucket, after, bytes, visit);

    /// <summary>Replaces a file atomically with these buckets, without free pages. It still counts as written by an etcd.</summary>
    /// <returns>The new length.</returns>
    public long WriteDefragmented(IFileSystem fileSystem, string path, ulong consistentIndex) =>
        AtomicFile.Replace(fileSystem, path, file =>
        {
            var output = new FileBufferWriter(file, offset: 0) { WritesBehind = true };
            BackendBuilder.Write(Buckets, consistentIndex, output, hasChecksums: false);
            output.Flush();

            // Raise the transaction ID, or netcd would take the file for its own, and not enforce the users in it.
            var meta = new BoltReader(file).Meta with { Transaction = BoltMeta.NewFileTransaction + 1 };
            file.Write(meta.Offset, meta.Encode());
        });
}
