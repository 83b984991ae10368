using Microsoft.Win32.SafeHandles;

namespace Netcd.Disk.Files;

/// <summary>The real file system.</summary>
public sealed class PhysicalFileSystem : IFileSystem
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode OwnerOnlyDirectory = OwnerOnly | UnixFileMode.UserExecute;

    private const UnixFileMode Everyone = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.GroupWrite |
        UnixFileMode.OtherRead | UnixFileMode.OtherWrite;

    public IFile Open(string path, FileOpenMode use) => SystemErrors.Guard(path, "open", () =>
    {
        if (use == FileOpenMode.Observe && !OperatingSystem.IsWindows())
        {
            SystemErrors.ThrowIfFailed(UnixCalls.OpenUnlocked(path, FileAccess.Read, out var file), path, "open");
            return new PhysicalFile(path, new FileStream(file, FileAccess.Read, bufferSize: 0));
        }

        var reads = use is FileOpenMode.Read or FileOpenMode.Observe;
        var create = use is FileOpenMode.CreatePrivate or FileOpenMode.CreateShared;
        var options = new FileStreamOptions
        {
            Mode = create ? FileMode.Create : FileMode.Open,
            Access = reads ? FileAccess.Read : FileAccess.ReadWrite,
            // On Unix, TryLock takes the lock. On Windows, the share mode excludes a second writer.
            Share = OperatingSystem.IsWindows() && !reads
                ? FileShare.Read | FileShare.Delete
                : FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
        };
        if (create && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = use == FileOpenMode.CreatePrivate ? OwnerOnly : Everyone;
        }

        return (IFile)new PhysicalFile(path, new FileStream(path, options));
    });

    public bool FileExists(string path) => Attributes(path) is { } found && !found.HasFlag(FileAttributes.Directory);

    public bool DirectoryExists(string path) => Attributes(path) is { } found && found.HasFlag(FileAttributes.Directory);

    public void CreateDirectory(string path) => SystemErrors.Guard(path, "create", () =>
    {
        return OperatingSystem.IsWindows()
            ? Directory.CreateDirectory(path)
            : Directory.CreateDirectory(path, OwnerOnlyDirectory);
    });

    public IReadOnlyList<string> List(string path) => SystemErrors.Guard(path, "list", () =>
    {
        var names = new List<string>();
        foreach (var entry in Directory.EnumerateFileSystemEntries(path))
        {
            names.Add(Path.GetFileName(entry));
        }

        names.Sort(StringComparer.Ordinal);
        return names;
    });

    public void Rename(string from, string to) => SystemErrors.Guard(from, "rename", () =>
    {
        if (Directory.Exists(from))
        {
            Directory.Move(from, to);
        }
        else
        {
            File.Move(from, to, overwrite: true);
        }

        return to;
    });

    public void DeleteFile(string path) => SystemErrors.Guard(path, "delete", () =>
    {
        File.Delete(path);
        return path;
    });

    public RetiredFile? Retire(string path) => RetiredFile.TryOpen(path);

    public IDisposable? TryLockDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return Stream.Null;
        }

        var directory = OpenDirectory(path);
        var error = UnixCalls.Lock(directory);
        if (error is not (UnixCalls.TryAgain or UnixCalls.AccessDenied))
        {
            return directory; // Like etcd, also continue if the file system does not support locks.
        }

        directory.Dispose();
        return null;
    }

    public void SyncDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            return; // NTFS journals directory entries, and there is no call to sync them.
        }

        using var directory = OpenDirectory(path);
        SystemErrors.ThrowIfFailed(UnixCalls.Sync(directory), path, "sync");
    }

    /// <summary>Returns null if the path does not exist. File.Exists would also return false when the lookup fails.</summary>
    private static FileAttributes? Attributes(string path) => SystemErrors.Guard(path, "find", () =>
    {
        try
        {
            return File.GetAttributes(path);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return (FileAttributes?)null;
        }
    });

    private static SafeFileHandle OpenDirectory(string path)
    {
        SystemErrors.ThrowIfFailed(UnixCalls.OpenDirectory(path, out var directory), path, "open");
        return directory;
    }
}
