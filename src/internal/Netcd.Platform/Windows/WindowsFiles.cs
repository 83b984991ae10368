using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Platform.Windows;

/// <summary>Files on Windows.</summary>
/// <remarks>
/// The share mode is the lock: a file has one writer and any number of readers. Byte-range locks are mandatory here, so they would block
/// a backup. Every handle shares deletion, which renaming needs too.
/// </remarks>
[SupportedOSPlatform("windows")]
internal sealed class WindowsFiles : SystemFiles
{
    private const FileShare OneWriter = FileShare.Read | FileShare.Delete;
    private const string ExtendedPrefix = @"\\?\";
    private const string ExtendedSharePrefix = @"\\?\UNC\";
    private const int PathLengthMax = 32_767;

    // The flags of CreateFile.
    private const uint AllowDirectory = 0x02000000; // FILE_FLAG_BACKUP_SEMANTICS
    private const uint NoFollow = 0x00200000; // FILE_FLAG_OPEN_REPARSE_POINT

    // The classes of SetFileInformationByHandle, and their flags.
    private const int DispositionInfoEx = 21;
    private const int RenameInfoEx = 22;
    private const uint DeleteFlag = 1;
    private const uint ReplaceExisting = 1;
    private const uint PosixSemantics = 2;

    private const uint MoveWriteThrough = 8;
    private const int AttemptsMax = 9; // The pauses add up to half a second.

    public override Errno ErrnoOf(IOException failure) => WindowsErrors.Translate(failure.HResult);

    public override FileStream Open(string path, FileAccess access) =>
        new(path, FileMode.Open, access, access == FileAccess.Read ? ShareAll : OneWriter, bufferSize: 0);

    public override SafeFileHandle OpenUnlocked(string path, FileAccess access) => File.OpenHandle(path, FileMode.Open, access, ShareAll);

    public override FileStream Create(string path, bool isPrivate, bool isExclusive = false) => new FileInfo(path).Create(
        FileMode.Create, FileSystemRights.Read | FileSystemRights.Write | FileSystemRights.Synchronize,
        isExclusive ? FileShare.None : OneWriter, bufferSize: 1, FileOptions.None, isPrivate ? PrivateAcl.ForFile() : null);

    /// <remarks>Both files inherit the directory's permissions.</remarks>
    public override FileStream CreateLike(string path, string original) => Create(path, isPrivate: false);

    /// <remarks>A handle that may only append writes at the end, whatever offset .NET passes.</remarks>
    public override FileStream OpenForAppend(string path, bool isPrivate)
    {
        var access = FileSystemRights.AppendData | FileSystemRights.ReadAttributes | FileSystemRights.Synchronize;
        var file = new FileInfo(path).Create(
            FileMode.OpenOrCreate, access, ShareAll, bufferSize: 1, FileOptions.None, isPrivate ? PrivateAcl.ForFile() : null);
        if (isPrivate && file.CanSeek && IsReadableByOthers(path))
        {
            new FileInfo(path).SetAccessControl(PrivateAcl.ForFile());
        }

        return file;
    }

    public override void CreatePrivateDirectory(string path) => new DirectoryInfo(path).Create(PrivateAcl.ForDirectory());

    public override bool IsReadableByOthers(string path) => PrivateAcl.IsReadableByOthers(path);

    public override void Sync(SafeFileHandle file) => SystemCallException.ThrowIfFailed(WindowsErrors.Of(Kernel32.FlushFileBuffers(file)));

    /// <remarks>NTFS flushes its journal for this. Other file systems, and directories that this user may not write, refuse it.</remarks>
    public override void SyncDirectory(string path)
    {
        var error = Call(path, Kernel32.GenericWrite, AllowDirectory, Kernel32.FlushFileBuffers);
        if (!IsUnsupported(error) && WindowsErrors.Translate(error) is not (Errno.AccessDenied or Errno.WouldBlock))
        {
            SystemCallException.ThrowIfFailed(error);
        }
    }

    public override bool TryLock(SafeFileHandle file) => true;

    /// <remarks>
    /// The lock is the existence of a kernel object named after the directory. An open file inside it would keep the directory from
    /// being renamed, and a share mode on the directory would block the renames inside it.
    /// </remarks>
    public override IDisposable? TryLockDirectory(string path)
    {
        SystemCallException.ThrowIfFailed(Call(path, access: 0, AllowDirectory, static _ => true));
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(RealPath(path).ToUpperInvariant()));
        try
        {
            var marker = new Mutex(initiallyOwned: false, $@"Global\netcd-{Convert.ToHexString(hash)}", out var isNew);
            if (isNew)
            {
                return marker;
            }

            marker.Dispose();
            return null;
        }
        catch (UnauthorizedAccessException)
        {
            return null; // Another user's process has created it.
        }
    }

    /// <remarks>Only POSIX semantics replace an open file. They need NTFS and Windows 10 1709.</remarks>
    public override void Rename(string from, string to)
    {
        var target = Extend(to);
        var information = CreateRenameInformation(target);
        SystemCallException.ThrowIfFailed(RetryWhileInUse(() =>
        {
            var error = SetInformation(from, RenameInfoEx, information);
            return IsUnsupported(error)
                ? WindowsErrors.Of(Kernel32.MoveFile(Extend(from), target, ReplaceExisting | MoveWriteThrough))
                : error;
        }));
    }

    /// <remarks>Without POSIX semantics the name stays until the last handle is closed, but cannot be opened.</remarks>
    public override void Delete(string path)
    {
        var error = RetryWhileInUse(() =>
        {
            var error = SetInformation(path, DispositionInfoEx, BitConverter.GetBytes(DeleteFlag | PosixSemantics), flags: NoFollow);
            return IsUnsupported(error) ? WindowsErrors.Of(Kernel32.DeleteFile(Extend(path))) : error;
        });
        SystemCallException.ThrowIfFailed(error == WindowsErrors.FileNotFound ? 0 : error);
    }

    /// <remarks><see cref="DriveInfo"/> knows only drive letters, not shares or mounted folders.</remarks>
    public override long FreeBytes(string directory) =>
        Kernel32.GetDiskFreeSpace(Extend(directory).TrimEnd('\\') + '\\', out var available, totalBytes: 0, freeBytes: 0)
            ? available
            : throw SystemCallException.OfLastCall();

    private protected override string? TryResolve(string fullPath)
    {
        var buffer = new char[PathLengthMax];
        var length = 0;
        _ = Call(
            fullPath, access: 0, AllowDirectory, file => (length = Kernel32.GetFinalPathName(file, buffer, buffer.Length, flags: 0)) > 0);
        if (length is 0 or > PathLengthMax)
        {
            return null;
        }

        var resolved = new string(buffer, 0, length);
        return resolved.StartsWith(ExtendedSharePrefix, StringComparison.Ordinal)
            ? $@"\\{resolved[ExtendedSharePrefix.Length..]}"
            : resolved[ExtendedPrefix.Length..];
    }

    /// <summary>Lays out FILE_RENAME_INFO: the flags, an unused directory handle, the length of the name in bytes, and the name.</summary>
    private static byte[] CreateRenameInformation(string target)
    {
        var lengthOffset = 2 * nint.Size;
        var name = MemoryMarshal.AsBytes(target.AsSpan());
        var information = new byte[lengthOffset + sizeof(int) + name.Length + sizeof(int)];
        MemoryMarshal.Write(information, ReplaceExisting | PosixSemantics);
        MemoryMarshal.Write(information.AsSpan(lengthOffset), name.Length);
        name.CopyTo(information.AsSpan(lengthOffset + sizeof(int)));
        return information;
    }

    private static int SetInformation(string path, int kind, byte[] information, uint flags = AllowDirectory | NoFollow) => Call(
        path, (uint)(FileSystemRights.Delete | FileSystemRights.Synchronize), flags,
        file => Kernel32.SetFileInformationByHandle(file, kind, information, information.Length));

    /// <summary>Opens a path for one call. Returns 0 or the error code of either step.</summary>
    private static int Call(string path, uint access, uint flags, Func<SafeFileHandle, bool> call)
    {
        using var file = Kernel32.CreateFile(Extend(path), access, ShareAll, security: 0, FileMode.Open, flags, template: 0);
        return WindowsErrors.Of(!file.IsInvalid && call(file));
    }

    /// <summary>Retries briefly, because virus scanners and indexers open new files without sharing deletion.</summary>
    private static int RetryWhileInUse(Func<int> call)
    {
        for (var attempt = 1; ; attempt++)
        {
            var error = call();
            if (attempt == AttemptsMax || WindowsErrors.Translate(error) is not (Errno.WouldBlock or Errno.AccessDenied))
            {
                return error;
            }

            Thread.Sleep(1 << attempt);
        }
    }

    private static bool IsUnsupported(int error) => WindowsErrors.Translate(error) is Errno.NotSupported or Errno.InvalidArgument;

    /// <summary>Returns the form of a path that may exceed 260 characters.</summary>
    private static string Extend(string path) => Path.GetFullPath(path) switch
    {
        ['\\', '\\', '?' or '.', '\\', ..] device => device,
        ['\\', '\\', .. var share] => ExtendedSharePrefix + share,
        var full => ExtendedPrefix + full,
    };
}
