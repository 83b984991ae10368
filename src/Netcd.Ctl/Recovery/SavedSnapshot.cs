using System.Buffers;
using System.Security.Cryptography;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;

namespace Netcd.Ctl.Recovery;

/// <summary>A file from <c>etcdctl snapshot save</c>: a member's <c>db</c> followed by its SHA-256 hash. It contains no v2 keys.</summary>
internal static class SavedSnapshot
{
    private const int ChunkBytes = 1024 * 1024;
    private const int SectorBytes = 512; // The data before the hash is a multiple of this.

    /// <summary>Opens a file that was saved from a netcd member.</summary>
    /// <exception cref="DataDirectoryException">The file is corrupt, or was saved from another server.</exception>
    public static StoredV3Data Open(IFileSystem files, string path)
    {
        VerifyChecksum(files, path);
        return StoredV3Data.TryOpen(files, path) is { Buckets.Count: > 0 } revisions
            ? revisions
            : throw new DataDirectoryException(
                path, $"was saved from an etcd, whose v3 keys netcd takes over from version {StoredV3Data.EtcdImportVersion} on",
                "Restore it with \"etcdctl snapshot restore\", and start etcd.");
    }

    /// <summary>Returns an empty log that starts after the file's last applied entry.</summary>
    public static Disk.RecoveredState LogAfter(StoredV3Data revisions)
    {
        var start = new EntryId(Term: 1, revisions.Index);
        return new Disk.RecoveredState(
            new WalMetadata(MemberId.None, default), new SnapshotMetadata { Id = start, Voters = [] }, OpenSnapshotData: null,
            State: default, Entries: []);
    }

    private static void VerifyChecksum(IFileSystem files, string path)
    {
        using var file = files.Open(path, FileOpenMode.Read);
        var end = file.Length - SHA256.HashSizeInBytes;
        if (end <= 0 || end % SectorBytes != 0)
        {
            throw Corrupt("is not a complete file from \"etcdctl snapshot save\": its trailing checksum is missing");
        }

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = ArrayPool<byte>.Shared.Rent(ChunkBytes);
        for (long offset = 0; offset < end;)
        {
            var count = file.Read(offset, buffer.AsSpan(0, (int)Math.Min(ChunkBytes, end - offset)));
            hash.AppendData(buffer, 0, count);
            offset += count;
        }

        ArrayPool<byte>.Shared.Return(buffer);
        Span<byte> stored = stackalloc byte[SHA256.HashSizeInBytes];
        file.Read(end, stored);
        if (!stored.SequenceEqual(hash.GetHashAndReset()))
        {
            throw Corrupt("is damaged: its checksum does not match");
        }

        DataDirectoryException Corrupt(string problem) => new(path, problem, "Take another backup.");
    }
}
