using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Disk.Files;

/// <summary>The system calls that .NET does not expose: fdatasync, file locks, and opening directories.</summary>
/// <remarks>Methods that return a number return 0 or the errno. Linux-only methods say so; the others work on any Unix.</remarks>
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

    /// <summary>O_DIRECTORY. Arm uses a different value; there the x64 value means O_DIRECT, which fails on directories.</summary>
    private static int DirectoryOnly =>
        RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm ? 0x4000 : 0x10000;

    /// <summary>Calls fdatasync. Linux only.</summary>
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

    public static int Lock(SafeFileHandle file) => RetryOnEintr(() => Flock(file, LockExclusive | LockNonBlocking));

    /// <summary>Takes an open file description (OFD) lock on the whole file. Linux only.</summary>
    public static int LockOpenFile(SafeFileHandle file)
    {
        var wholeFile = new FileLock { Type = WriteLock };
        return RetryOnEintr(() => Fcntl(file, SetOpenFileLock, ref wholeFile));
    }

    /// <summary>Opens a directory, which .NET cannot do.</summary>
    public static int OpenDirectory(string path, out SafeFileHandle directory)
    {
        var flags = OperatingSystem.IsLinux() ? DirectoryOnly | CloseOnExec : 0;
        var descriptor = -1;
        var error = RetryOnEintr(() => descriptor = OpenFile(path, flags));
        directory = new SafeFileHandle(descriptor, ownsHandle: true);
        return error;
    }

    /// <summary>Opens a file for reading or writing, without the advisory lock that .NET would take.</summary>
    public static int OpenUnlocked(string path, FileAccess access, out SafeFileHandle file)
    {
        var descriptor = -1;
        var flags = (access == FileAccess.Write ? WriteOnly : 0) | (OperatingSystem.IsLinux() ? CloseOnExec : 0);
        var error = RetryOnEintr(() => descriptor = OpenFile(path, flags));
        file = new SafeFileHandle(descriptor, ownsHandle: true);
        return error;
    }

    public static int Sync(SafeFileHandle file) => RetryOnEintr(() => FSync(file));

    /// <summary>Returns whether the file has no hard links left, or false if that is unknown. Linux only.</summary>
    public static bool IsUnlinked(SafeFileHandle file) =>
        Statx(file, path: "", EmptyPath, WithLinks, out var status) == 0 && (status.Mask & WithLinks) != 0 && status.Links == 0;

    /// <summary>
    /// Returns whether this is the only open descriptor of the file in any process, or false if that is unknown. Linux only.
    /// </summary>
    /// <remarks>
    /// Tests this by taking a write lease, which is granted only then (fcntl(2)). Opening the file during the lease raises a signal, so
    /// one that is ignored is selected: the default SIGIO would terminate the process.
    /// </remarks>
    public static bool IsOnlyDescriptor(SafeFileHandle file) =>
        Fcntl(file, SetSignal, UrgentSignal) == 0 && Fcntl(file, SetLease, WriteLock) == 0 && Fcntl(file, SetLease, NoLock) == 0;

    private static int RetryOnEintr(Func<int> call)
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

    /// <summary>The start of struct statx, which is the same on all architectures.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 256)]
    private struct FileStatus
    {
        public uint Mask;
        public uint BlockBytes;
        public ulong Attributes;
        public uint Links;
    }

    /// <summary>struct flock on 64-bit Linux. A start and length of zero mean the whole file.</summary>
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
