using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Disk.Files;

/// <summary>The system calls that .NET does not offer: fdatasync, locks, directories as files.</summary>
/// <remarks>Those that return a number return zero or the error. The Linux-only ones say so; call the others on any Unix.</remarks>
internal static partial class UnixCalls
{
    public const int NoEntry = 2;
    public const int InputOutput = 5;
    public const int TryAgain = 11;
    public const int AccessDenied = 13;
    public const int NotADirectory = 20;
    public const int IsADirectory = 21;
    public const int InvalidArgument = 22;
    public const int FileTableOverflow = 23;
    public const int TooManyOpenFiles = 24;
    public const int NoSpace = 28;
    public const int ReadOnlyFileSystem = 30;
    public const int NotPermitted = 1;
    public const int NotSupported = 95;
    public const int NoSystemCall = 38;
    public const int QuotaExceeded = 122;

    private const int Interrupted = 4;
    private const int LockExclusive = 2;
    private const int LockNonBlocking = 4;
    private const int SetOpenFileLock = 37;
    private const short WriteLock = 1;
    private const int NoLock = 2;
    private const int SetSignal = 10;
    private const int SetLease = 1024;
    private const int UrgentSignal = 23;
    private const int WriteOnly = 1;
    private const int CloseOnExec = 0x80000;
    private const int EmptyPath = 0x1000;
    private const uint WithLinks = 4;

    /// <summary>Arm has a number of its own, and there that of x64 asks for direct access, which directories refuse.</summary>
    private static int DirectoryOnly =>
        RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm ? 0x4000 : 0x10000;

    /// <summary>Linux only.</summary>
    public static int DataSync(SafeFileHandle file)
    {
        while (FDataSync(file) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error != Interrupted)
            {
                return error;
            }
        }

        return 0;
    }

    public static int Lock(SafeFileHandle file) => Repeat(() => Flock(file, LockExclusive | LockNonBlocking));

    /// <summary>Linux only: the lock over the whole file that belongs to the open file and not to the process.</summary>
    public static int LockOpenFile(SafeFileHandle file)
    {
        var wholeFile = new FileLock { Type = WriteLock };
        return Repeat(() => Fcntl(file, SetOpenFileLock, ref wholeFile));
    }

    /// <summary>Opens a directory, which .NET cannot.</summary>
    public static int OpenDirectory(string path, out SafeFileHandle directory)
    {
        var flags = OperatingSystem.IsLinux() ? DirectoryOnly | CloseOnExec : 0;
        var descriptor = -1;
        var error = Repeat(() => descriptor = OpenFile(path, flags));
        directory = new SafeFileHandle(descriptor, ownsHandle: true);
        return error;
    }

    /// <summary>Opens a file for reading or for writing, without the lock that .NET takes with it.</summary>
    public static int OpenUnlocked(string path, FileAccess access, out SafeFileHandle file)
    {
        var descriptor = -1;
        var flags = (access == FileAccess.Write ? WriteOnly : 0) | (OperatingSystem.IsLinux() ? CloseOnExec : 0);
        var error = Repeat(() => descriptor = OpenFile(path, flags));
        file = new SafeFileHandle(descriptor, ownsHandle: true);
        return error;
    }

    public static int Sync(SafeFileHandle file) => Repeat(() => FSync(file));

    /// <summary>Linux only: whether no directory has the file any more. False if that cannot be told.</summary>
    public static bool IsNameless(SafeFileHandle file) =>
        Statx(file, path: "", EmptyPath, WithLinks, out var status) == 0 && (status.Known & WithLinks) != 0 && status.Links == 0;

    /// <summary>Linux only: whether no other descriptor of any process has the file. False if that cannot be told.</summary>
    /// <remarks>
    /// Only then is a write lease granted (fcntl(2)). A process that opens the file during the lease causes a signal, which must be one
    /// that is ignored: the usual SIGIO ends a process.
    /// </remarks>
    public static bool IsOpenOnce(SafeFileHandle file) =>
        Fcntl(file, SetSignal, UrgentSignal) == 0 && Fcntl(file, SetLease, WriteLock) == 0 && Fcntl(file, SetLease, NoLock) == 0;

    private static int Repeat(Func<int> call)
    {
        while (call() == -1)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error != Interrupted)
            {
                return error;
            }
        }

        return 0;
    }

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int FDataSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int FSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Flock(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Fcntl(SafeFileHandle file, int command, ref FileLock fileLock);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenFile(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int Fcntl(SafeFileHandle file, int command, nint argument);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Statx(SafeFileHandle file, string path, int flags, uint wanted, out FileStatus status);

    /// <summary>The beginning of struct statx, which is the same on all processors.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 256)]
    private struct FileStatus
    {
        public uint Known;
        public uint BlockBytes;
        public ulong Attributes;
        public uint Links;
    }

    /// <summary>struct flock of 64-bit Linux; start and length zero mean the whole file.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct FileLock
    {
        public short Type;
        public short Whence;
        public long Start;
        public long Length;
        public int ProcessId;
    }
}
