using System.Buffers;
using System.Diagnostics;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;

namespace Netcd.Disk.Snapshots;

/// <summary>Writes a snapshot file atomically.</summary>
internal static class SnapshotWriter
{
    /// <summary>The prefix of temporary files. etcd 3.4 also removes files with this prefix.</summary>
    public const string TemporaryPrefix = "tmp";

    /// <summary>Writes the file and returns its length. Durable on return.</summary>
    public static long Write(
        IFileSystem fileSystem,
        string directory,
        SnapshotMetadata metadata,
        Dialect dialect,
        Action<IBufferWriter<byte>> writeData,
        Action<DiskOperation, TimeSpan>? timed)
    {
        var start = Stopwatch.GetTimestamp();
        var name = SnapshotName.Format(metadata.Id);
        var temporary = Path.Combine(directory, TemporaryPrefix + name);
        var finished = false;
        try
        {
            long bytes;
            TimeSpan encoding;
            using (var file = fileSystem.Open(temporary, FileOpenMode.CreateShared))
            {
                var encoder = new SnapshotEncoder(file, dialect);
                var encodingStart = Stopwatch.GetTimestamp();
                writeData(encoder.Data);
                encoding = Stopwatch.GetElapsedTime(encodingStart) - encoder.DiskTime;
                bytes = encoder.Finish(metadata);
            }

            fileSystem.Rename(temporary, Path.Combine(directory, name));
            finished = true;
            fileSystem.SyncDirectory(directory);
            var total = Stopwatch.GetElapsedTime(start);
            timed?.Invoke(DiskOperation.SnapshotEncode, encoding);
            timed?.Invoke(DiskOperation.SnapshotSync, total - encoding);
            timed?.Invoke(DiskOperation.SnapshotSave, total);
            return bytes;
        }
        finally
        {
            if (!finished)
            {
                Discard(fileSystem, temporary);
            }
        }
    }

    /// <summary>Deletes a temporary file on a best-effort basis.</summary>
    public static void Discard(IFileSystem fileSystem, string temporary)
    {
        try
        {
            if (fileSystem.FileExists(temporary))
            {
                fileSystem.DeleteFile(temporary);
            }
        }
        catch (DiskFailedException)
        {
            // The next start removes it. Report the original failure instead.
        }
    }
}
