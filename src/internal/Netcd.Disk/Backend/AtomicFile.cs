using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;

namespace Netcd.Disk.Backend;

/// <summary>Replaces a <c>db</c> as a whole: temporary file, fsync, rename, fsync of the directory.</summary>
internal static class AtomicFile
{
    /// <summary>Returns the name that a file has until it is complete.</summary>
    public static string TemporaryOf(string path) =>
        Path.Combine(Path.GetDirectoryName(path) ?? "", SnapshotWriter.TemporaryPrefix + Path.GetFileName(path));

    /// <summary>Replaces or creates a file with what a function writes. Durable on return.</summary>
    /// <returns>The new length.</returns>
    public static long Replace(IFileSystem fileSystem, string path, Action<IFile> write)
    {
        var directory = Path.GetDirectoryName(path)!; // A file path always has a directory.
        var temporary = TemporaryOf(path);
        var isRenamed = false;
        try
        {
            long bytes;
            using (var file = fileSystem.Open(temporary, FileOpenMode.CreatePrivate))
            {
                write(file);
                file.Sync();
                bytes = file.Length;
            }

            using var replaced = fileSystem.Retire(path);
            fileSystem.Rename(temporary, path);
            isRenamed = true;
            fileSystem.SyncDirectory(directory);
            replaced?.TryFree();
            return bytes;
        }
        finally
        {
            if (!isRenamed)
            {
                SnapshotWriter.Discard(fileSystem, temporary);
            }
        }
    }
}
