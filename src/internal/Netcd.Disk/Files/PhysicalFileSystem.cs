using System.Text;
using Netcd.Platform;

namespace Netcd.Disk.Files;

/// <summary>The real file system.</summary>
public sealed class PhysicalFileSystem : IFileSystem
{
    private const string LabelAttribute = "user.netcd";

    private long _transferredBytes;

    /// <summary>Whether <see cref="FileOpenMode.CreateShared"/> creates a private file too.</summary>
    public bool IsAlwaysPrivate { get; init; }

    /// <summary>How much of its files was read and written, apart from reads that bypass the page cache or may not wait.</summary>
    public long TransferredBytes => Volatile.Read(ref _transferredBytes);

    private static SystemFiles Files => SystemFiles.Current;

    public IFile Open(string path, FileOpenMode use) => SystemErrors.Guard<IFile>(path, "open", () => use switch
    {
        FileOpenMode.Uncached => new UncachedFile(path, Files.OpenUnlocked(path, FileAccess.Read)),
        FileOpenMode.Observe => new PhysicalFile(this, path, Observe(path)),
        FileOpenMode.Read => new PhysicalFile(this, path, Files.Open(path, FileAccess.Read)),
        FileOpenMode.Edit => new PhysicalFile(this, path, Files.Open(path, FileAccess.ReadWrite)),
        _ => new PhysicalFile(this, path, Files.Create(path, isPrivate: IsAlwaysPrivate || use == FileOpenMode.CreatePrivate)),
    });

    /// <inheritdoc cref="SystemFiles.CreateUnnamed"/>
    internal PhysicalFile CreateUnnamed(string path) =>
        SystemErrors.Guard(path, "open", () => new PhysicalFile(this, path, Files.CreateUnnamed(path)));

    internal void CountTransfer(int bytes) => Interlocked.Add(ref _transferredBytes, bytes);

    public bool FileExists(string path) => Attributes(path) is { } found && !found.HasFlag(FileAttributes.Directory);

    public bool DirectoryExists(string path) => Attributes(path) is { } found && found.HasFlag(FileAttributes.Directory);

    public void CreateDirectory(string path) => SystemErrors.Guard(path, "create", Files.CreatePrivateDirectory);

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

    public void Rename(string from, string to) => SystemErrors.Guard(from, "rename", path => Files.Rename(path, to));

    public void DeleteFile(string path) => SystemErrors.Guard(path, "delete", Files.Delete);

    public void DeleteIfEmpty(string directory)
    {
        try
        {
            Directory.Delete(directory);
        }
        catch (Exception kept) when (kept is IOException or UnauthorizedAccessException)
        {
            // It has entries, or is gone.
        }
    }

    public void CopyAccess(string original, string path) => SystemErrors.Guard(path, "open", () => Files.TryCopyAccess(original, path));

    public void MakePrivate(string path)
    {
        try
        {
            if (!OperatingSystem.IsWindows()) // There, a file has the rights of its private directory.
            {
                File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // It is another user's, or the file system has no modes.
        }
    }

    public RetiredFile? Retire(string path) => RetiredFile.TryOpen(path);

    public IDisposable? TryLockDirectory(string path) => SystemErrors.Guard(path, "open", () => Files.TryLockDirectory(path));

    public long FreeBytes(string directory) => SystemErrors.Guard(directory, "measure", () => Files.FreeBytes(directory));

    public IReadOnlyList<string> ListMountPoints(string path) => SystemErrors.Guard(path, "find", () =>
    {
        var real = Files.RealPath(path) + Path.DirectorySeparatorChar;
        return Directory.GetLogicalDrives()
            .Where(mount => real.StartsWith(mount.TrimEnd('/', '\\') + Path.DirectorySeparatorChar, StringComparison.Ordinal))
            .OrderBy(static mount => mount.Length)
            .ToList();
    });

    public long? MeasurePageCache() => Files.MeasurePageCache();

    public string ReadLabel(string directory) => Directory.Exists(directory)
        ? SystemErrors.Guard(directory, "open", () => Encoding.UTF8.GetString(Files.ReadAttribute(directory, LabelAttribute)))
        : "";

    public bool TrySetLabel(string directory, string text) =>
        SystemErrors.Guard(directory, "open", () => Files.TrySetAttribute(directory, LabelAttribute, Encoding.UTF8.GetBytes(text)));

    public void SyncDirectory(string path) => SystemErrors.Guard(path, "sync", Files.SyncDirectory);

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

    /// <summary>Opens a file that a user may have named. A read from a pipe would ignore its offset.</summary>
    private static FileStream Observe(string path)
    {
        var stream = new FileStream(Files.OpenUnlocked(path, FileAccess.Read), FileAccess.Read, bufferSize: 0);
        if (!stream.CanSeek)
        {
            stream.Dispose();
            throw new IOException("it is a pipe, but it is not read from start to end: save it as a regular file first");
        }

        return stream;
    }
}
