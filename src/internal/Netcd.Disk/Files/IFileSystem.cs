namespace Netcd.Disk.Files;

/// <summary>The file operations that a member needs. Tests inject disk faults here.</summary>
/// <remarks>
/// Thread-safe. Every method reports operating system errors as <see cref="DiskFailedException"/> and nothing else. Written data is
/// durable after <see cref="IFile.Sync"/>. A created, renamed or deleted name is durable only after <see cref="SyncDirectory"/>.
/// </remarks>
public interface IFileSystem
{
    IFile Open(string path, FileOpenMode use);

    bool FileExists(string path);

    bool DirectoryExists(string path);

    /// <summary>Creates the directory and any missing parents, accessible only to the owner (mode 0700).</summary>
    void CreateDirectory(string path);

    /// <summary>Returns the names (not paths) of a directory's entries, in ordinal order.</summary>
    IReadOnlyList<string> List(string path);

    /// <summary>Renames a file or directory. Atomically replaces an existing file with the new name.</summary>
    void Rename(string from, string to);

    void DeleteFile(string path);

    /// <summary>Deletes a directory if it is empty and that is allowed. It never throws.</summary>
    void DeleteIfEmpty(string directory)
    {
    }

    /// <summary>Gives a file the owner and permissions of another, as far as this user may. A tool may run as root.</summary>
    void CopyAccess(string original, string path)
    {
    }

    /// <summary>Takes all rights to a file from everybody but its owner, as far as this user may.</summary>
    void MakePrivate(string path)
    {
    }

    /// <summary>
    /// Holds a file open before it is deleted or replaced, so that freeing it does not stall the WAL. Returns null if that is
    /// unnecessary.
    /// </summary>
    RetiredFile? Retire(string path) => null;

    /// <summary>
    /// Locks a directory against other processes until the result is disposed. Returns null if it is already locked. Always succeeds on
    /// systems that cannot lock directories.
    /// </summary>
    IDisposable? TryLockDirectory(string path);

    /// <summary>Returns the space that this user can still fill on a directory's disk.</summary>
    long FreeBytes(string directory) => long.MaxValue;

    /// <summary>Returns where the disks above a path are mounted, outermost first. The path need not exist.</summary>
    IReadOnlyList<string> ListMountPoints(string path) => [];

    /// <summary>Returns how much of this process's files the system can cache; null if it does not report it.</summary>
    long? MeasurePageCache() => null;

    /// <summary>Returns the text that <see cref="TrySetLabel"/> has given a directory, or an empty one.</summary>
    string ReadLabel(string directory) => "";

    /// <summary>Attaches a text to a directory without adding an entry to it. Returns false if the file system cannot.</summary>
    bool TrySetLabel(string directory, string text) => false;

    /// <summary>Makes the directory's entries durable (fsync).</summary>
    void SyncDirectory(string path);
}
