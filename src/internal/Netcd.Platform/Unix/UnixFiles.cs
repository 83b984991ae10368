using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Platform.Unix;

/// <summary>The file operations that Linux and macOS share.</summary>
/// <param name="closeOnExec">The value of O_CLOEXEC.</param>
/// <param name="directoryOnly">The value of O_DIRECTORY.</param>
[UnsupportedOSPlatform("windows")]
internal abstract class UnixFiles(int closeOnExec, int directoryOnly) : SystemFiles
{
    protected const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    protected const UnixFileMode WorldReadable = OwnerOnly | OthersRead;

    private const UnixFileMode OthersRead = UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode Everyone = WorldReadable | UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;
    private const int LockExclusive = 2;
    private const int LockNonBlocking = 4;
    private const int PathBytesMax = 4096; // PATH_MAX of Linux. That of macOS is smaller.

    /// <remarks>.NET puts the errno into HResult.</remarks>
    public sealed override Errno ErrnoOf(IOException failure) => Translate(failure.HResult);

    public sealed override FileStream Open(string path, FileAccess access) => new(path, FileMode.Open, access, ShareAll, bufferSize: 0);

    public sealed override SafeFileHandle OpenUnlocked(string path, FileAccess access) => OpenWith(path, access switch
    {
        FileAccess.Read => UnixCalls.ReadOnly,
        FileAccess.Write => UnixCalls.WriteOnly,
        _ => UnixCalls.ReadWrite,
    });

    public sealed override FileStream Create(string path, bool isPrivate, bool isExclusive = false) =>
        Create(path, isPrivate ? OwnerOnly : Everyone, isExclusive ? FileShare.None : ShareAll);

    public sealed override FileStream CreateLike(string path, string original) => Create(path, File.GetUnixFileMode(original), ShareAll);

    /// <remarks>Missing parents get the default mode.</remarks>
    public sealed override void CreatePrivateDirectory(string path) =>
        Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);

    public sealed override bool IsReadableByOthers(string path) => (File.GetUnixFileMode(path) & OthersRead) != 0;

    public sealed override void SyncDirectory(string path)
    {
        using var directory = OpenWith(path, directoryOnly);
        SyncWithMetadata(directory);
    }

    public override bool TryLock(SafeFileHandle file) => IsLockAcquired(Flock(file));

    public sealed override IDisposable? TryLockDirectory(string path)
    {
        var directory = OpenWith(path, directoryOnly);
        if (Translate(Flock(directory)) is not (Errno.WouldBlock or Errno.AccessDenied))
        {
            return new DirectoryLock(directory); // Like etcd, also continue if the file system does not support locks.
        }

        directory.Dispose();
        return null;
    }

    protected abstract Errno Translate(int number);

    protected abstract void SyncWithMetadata(SafeFileHandle file);

    protected bool IsLockAcquired(int error) => Translate(error) switch
    {
        // Like etcd, continue on a network file system that does not support locks.
        Errno.None or Errno.NotSupported or Errno.NoSystemCall or Errno.InvalidArgument => true,
        Errno.WouldBlock or Errno.AccessDenied => false,
        _ => throw new SystemCallException(error),
    };

    protected SafeFileHandle OpenWith(string path, int flags)
    {
        SystemCallException.ThrowIfFailed(UnixCalls.TryOpen(path, flags | closeOnExec, out var file));
        return file;
    }

    private protected sealed override string? TryResolve(string fullPath)
    {
        var resolved = new byte[PathBytesMax];
        return UnixCalls.RealPath(fullPath, resolved) == 0 ? null : Encoding.UTF8.GetString(resolved, 0, Array.IndexOf(resolved, (byte)0));
    }

    private static int Flock(SafeFileHandle file) =>
        UnixCalls.Retry(file, static file => UnixCalls.Flock(file, LockExclusive | LockNonBlocking));

    private static FileStream Create(string path, UnixFileMode mode, FileShare share) =>
        new(path, new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.ReadWrite,
            Share = share,
            BufferSize = 0,
            UnixCreateMode = mode,
        });

    /// <summary>Unlocks before it closes. A child that another thread is starting shares the lock until its exec (flock(2)).</summary>
    private sealed class DirectoryLock(SafeFileHandle directory) : IDisposable
    {
        private const int Unlock = 8;

        public void Dispose()
        {
            if (!directory.IsClosed)
            {
                _ = UnixCalls.Flock(directory, Unlock);
                directory.Dispose();
            }
        }
    }
}
