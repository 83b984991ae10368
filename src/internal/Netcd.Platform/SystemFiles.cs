using Microsoft.Win32.SafeHandles;
using Netcd.Platform.Linux;
using Netcd.Platform.MacOS;
using Netcd.Platform.Windows;

namespace Netcd.Platform;

/// <summary>The file operations that differ between systems. Thread-safe.</summary>
/// <remarks>Methods throw <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/>.</remarks>
public abstract class SystemFiles
{
    /// <summary>How much to write between two calls of <see cref="WriteBehind"/>. Twice as much may be queued at the device.</summary>
    public const int WriteBehindBytes = 8 << 20;

    private protected const FileShare ShareAll = FileShare.ReadWrite | FileShare.Delete;

    public static SystemFiles Current { get; } =
        OperatingSystem.IsWindows() ? new WindowsFiles() : OperatingSystem.IsMacOS() ? new MacOSFiles() : new LinuxFiles();

    /// <summary>Whether <see cref="IsLastReference"/> can ever be true.</summary>
    public virtual bool DetectsLastReference => false;

    /// <summary>Returns the portable error behind an exception of this class or of .NET.</summary>
    public abstract Errno ErrnoOf(IOException failure);

    /// <summary>Opens an existing file, unbuffered. It can be renamed, replaced or deleted while it is open.</summary>
    public abstract FileStream Open(string path, FileAccess access);

    /// <summary>Opens an existing file even if it is locked, and takes no lock.</summary>
    public abstract SafeFileHandle OpenUnlocked(string path, FileAccess access);

    /// <summary>Creates or truncates a file, and opens it like <see cref="Open"/> for reading and writing.</summary>
    /// <param name="path">The file.</param>
    /// <param name="isPrivate">Whether only its owner and the system's administrators may access it.</param>
    /// <param name="isExclusive">Whether to fail if another process has it open or locked.</param>
    public abstract FileStream Create(string path, bool isPrivate, bool isExclusive = false);

    /// <summary>Creates a private file for reading and writing, which vanishes when it is closed or the process is killed.</summary>
    /// <param name="path">A name that it may have for a while.</param>
    public virtual FileStream CreateUnnamed(string path)
    {
        var file = Create(path, isPrivate: true);
        Delete(path);
        return file;
    }

    /// <summary>Gives a file of <see cref="CreateUnnamed"/> a name. Returns false if the system cannot, as on another device.</summary>
    public virtual bool TryLink(SafeFileHandle file, string path) => false;

    /// <summary>Creates or truncates a file for writing, with the permissions of another one in the same directory.</summary>
    public abstract FileStream CreateLike(string path, string original);

    /// <summary>Gives a file the owner, group, mode and access list of another. Returns false if it cannot give all of them.</summary>
    public virtual bool TryCopyAccess(string original, string path) => false;

    /// <summary>Gives a file or directory the owner and group of a directory, as far as this process may. Follows no link.</summary>
    public virtual void CopyOwner(string directory, string path)
    {
    }

    /// <summary>Returns an extended attribute of a file or directory; nothing if it has none.</summary>
    public virtual byte[] ReadAttribute(string path, string name) => [];

    /// <summary>Sets an extended attribute, or removes it if the value is empty. Returns false if the system cannot.</summary>
    public virtual bool TrySetAttribute(string path, string name, ReadOnlySpan<byte> value) => false;

    /// <summary>Opens or creates a log for <see cref="Append"/>. Does not wait for the reader of a named pipe.</summary>
    public abstract FileStream OpenForAppend(string path, bool isPrivate);

    /// <summary>Writes at the current end of the file, even if another process has truncated or extended it.</summary>
    public virtual void Append(FileStream file, ReadOnlySpan<byte> data) => file.Write(data);

    /// <summary>Creates a private directory, and any missing parents. Leaves an existing one as it is.</summary>
    public abstract void CreatePrivateDirectory(string path);

    /// <summary>Returns whether users in general may read an existing file.</summary>
    public abstract bool IsReadableByOthers(string path);

    /// <summary>Fills a buffer from the page cache. Returns false if that would block or fail, or if the system cannot tell.</summary>
    public virtual bool TryReadCached(SafeFileHandle file, long offset, Span<byte> buffer) => false;

    /// <summary>Returns whether a byte is in the page cache; false if the system cannot tell. It costs more than reading it.</summary>
    public virtual bool IsCached(SafeFileHandle file, long offset) => false;

    /// <summary>Begins to read exactly these bytes into the page cache. Does nothing where the system cannot do that.</summary>
    public virtual void Prefetch(SafeFileHandle file, long offset, int bytes)
    {
    }

    /// <summary>Returns how much of this process's files the system can cache; null if it does not report it.</summary>
    public virtual long? MeasurePageCache() => null;

    /// <summary>Makes reads go to the device. They must then be aligned to 4 KiB. Does nothing where the system cannot do that.</summary>
    public virtual void BypassCache(SafeFileHandle file)
    {
    }

    /// <summary>Returns once the file's data and length would survive a power loss.</summary>
    public abstract void Sync(SafeFileHandle file);

    /// <summary>Begins to write a range to the device, and waits for all before it. Only <see cref="Sync"/> makes them durable.</summary>
    public virtual void WriteBehind(SafeFileHandle file, long start, long end) => Sync(file);

    /// <summary>Returns once the directory's entries would survive a power loss.</summary>
    public abstract void SyncDirectory(string path);

    /// <summary>Excludes netcd and etcd from a file that is open for writing, until it is closed. Returns false if it is locked.</summary>
    public abstract bool TryLock(SafeFileHandle file);

    /// <summary>Locks a directory until the result is disposed or the process ends. Returns null if it is locked.</summary>
    public abstract IDisposable? TryLockDirectory(string path);

    /// <summary>Renames a file or directory. Atomically replaces an existing file, even an open one.</summary>
    public virtual void Rename(string from, string to)
    {
        if (Directory.Exists(from))
        {
            Directory.Move(from, to);
        }
        else
        {
            File.Move(from, to, overwrite: true);
        }
    }

    /// <summary>Removes a file's name at once, even if the file is open. Ignores a missing file.</summary>
    public virtual void Delete(string path) => File.Delete(path);

    /// <summary>Returns whether the file has no name and no other open handle in any process, or false if that is unknown.</summary>
    public virtual bool IsLastReference(SafeFileHandle file) => false;

    /// <summary>Returns the space that this user may still fill on the device of an existing directory.</summary>
    public virtual long FreeBytes(string directory) => new DriveInfo(Path.GetFullPath(directory)).AvailableFreeSpace;

    /// <summary>Returns the absolute path with symbolic links resolved. Components that do not exist yet are kept as they are.</summary>
    public string RealPath(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        return TryResolve(full)
            ?? (Path.GetDirectoryName(full) is { } parent ? Path.Combine(RealPath(parent), Path.GetFileName(full)) : full);
    }

    private protected abstract string? TryResolve(string fullPath);
}
