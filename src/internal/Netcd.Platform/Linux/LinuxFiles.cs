using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using Netcd.Platform.Unix;

namespace Netcd.Platform.Linux;

/// <summary>Files on Linux.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class LinuxFiles() : UnixFiles(CloseOnExec, DirectoryOnly)
{
    // The flags of open.
    private const int CreateIfMissing = 0x40;
    private const int NoControllingTerminal = 0x100; // A server must not acquire a controlling terminal.
    private const int AppendOnly = 0x400;
    private const int NonBlocking = 0x800;
    private const int CloseOnExec = 0x80000;
    private const int Unnamed = 0x400000; // With DirectoryOnly, it is O_TMPFILE.

    // The commands and arguments of fcntl.
    private const int SetFlags = 4;
    private const int SetSignal = 10;
    private const int SetOpenFileLock = 37;
    private const int SetLease = 1024;
    private const short WriteLock = 1;
    private const int NoLock = 2;
    private const int UrgentSignal = 23;

    private const int NoWait = 8; // RWF_NOWAIT of preadv2.

    // The arguments of mmap.
    private const int Readable = 1;
    private const int Shared = 1;

    // The arguments and results of statx.
    private const int EmptyPath = 0x1000;
    private const uint WithType = 1;
    private const uint WithLinks = 4;
    private const uint WithOwners = 0x18;
    private const int FileTypeMask = 0xF000;
    private const int Pipe = 0x1000;
    private const int RegularFile = 0x8000;

    private const string AccessList = "system.posix_acl_access";
    private const int AttributeBytesMax = 64 * 1024;

    private bool _hasPReadV2 = true;

    public override bool DetectsLastReference => true;

    /// <summary>O_DIRECTORY. Arm uses a different value; there the x64 value means O_DIRECT, which fails on directories.</summary>
    private static int DirectoryOnly => RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm ? 0x4000 : 0x10000;

    /// <summary>O_DIRECT, with the same difference.</summary>
    private static int Direct => DirectoryOnly == 0x4000 ? 0x10000 : 0x4000;

    /// <remarks>Some file systems refuse the flag.</remarks>
    public override void BypassCache(SafeFileHandle file) => _ = LinuxCalls.Fcntl(file, SetFlags, Direct);

    /// <remarks>Linux 4.14 and later. Some file systems refuse the flag.</remarks>
    public override unsafe bool TryReadCached(SafeFileHandle file, long offset, Span<byte> buffer)
    {
        fixed (byte* start = buffer)
        {
            var vector = new LinuxCalls.IoVector { Start = (nint)start, Length = buffer.Length };
            try
            {
                return _hasPReadV2 && LinuxCalls.PReadV2(file, vector, count: 1, offset, NoWait) == buffer.Length;
            }
            catch (EntryPointNotFoundException)
            {
                return _hasPReadV2 = false; // C libraries before glibc 2.26 and musl 1.2.5 lack it.
            }
        }
    }

    /// <remarks>Works also where <see cref="TryReadCached"/> is refused, as on tmpfs and overlayfs.</remarks>
    public override bool IsCached(SafeFileHandle file, long offset)
    {
        var page = LinuxCalls.Map(address: 0, bytes: 1, Readable, Shared, file, offset - (offset % Environment.SystemPageSize));
        if (page == -1)
        {
            return false;
        }

        var isCached = LinuxCalls.InCore(page, bytes: 1, out var state) == 0 && (state & 1) != 0;
        _ = LinuxCalls.Unmap(page, bytes: 1);
        return isCached;
    }

    /// <remarks>The read that follows finds its pages, and so starts no read-ahead.</remarks>
    public override void Prefetch(SafeFileHandle file, long offset, int bytes)
    {
        const int WillNeed = 3;
        _ = LinuxCalls.Advise(file, offset, bytes, WillNeed);
    }

    public override long? MeasurePageCache() => PageCacheRoom.OfThisProcess.Measure();

    public override void Sync(SafeFileHandle file) =>
        SystemCallException.ThrowIfFailed(UnixCalls.Retry(file, static file => LinuxCalls.FDataSync(file)));

    /// <remarks>The wait reports a failed write in place of the next sync. A sandbox may lack the call.</remarks>
    public override void WriteBehind(SafeFileHandle file, long start, long end)
    {
        const uint Write = 2, WriteAndWait = 7;
        var error = UnixCalls.Retry(file, file => LinuxCalls.SyncRange(file, start, end - start, Write));
        if (Translate(error) is Errno.NoSystemCall or Errno.NotSupported or Errno.NotPermitted)
        {
            Sync(file);
            return;
        }

        SystemCallException.ThrowIfFailed(
            error != 0 || start == 0 ? error : UnixCalls.Retry(file, file => LinuxCalls.SyncRange(file, offset: 0, start, WriteAndWait)));
    }

    /// <remarks>Some file systems, such as NFS, refuse the flag.</remarks>
    public override FileStream CreateUnnamed(string path) =>
        LinuxCalls.Open(Path.GetDirectoryName(path) ?? ".", Unnamed | DirectoryOnly | UnixCalls.ReadWrite | CloseOnExec, (int)OwnerOnly)
            is >= 0 and var descriptor
            ? new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), FileAccess.ReadWrite, bufferSize: 0)
            : base.CreateUnnamed(path);

    /// <remarks>Only this way, through <c>/proc</c>, needs no privilege (open(2)).</remarks>
    public override bool TryLink(SafeFileHandle file, string path)
    {
        const int WorkingDirectory = -100, FollowLink = 0x400;
        return LinuxCalls.Link(WorkingDirectory, $"/proc/self/fd/{file.DangerousGetHandle()}", WorkingDirectory, path, FollowLink) == 0;
    }

    /// <remarks>Takes the locks of both etcd 2.3 (flock) and 3.4 (fcntl, on the open file description).</remarks>
    public override bool TryLock(SafeFileHandle file) => base.TryLock(file) && IsLockAcquired(
        UnixCalls.Retry(file, static file => LinuxCalls.Fcntl(file, SetOpenFileLock, new LinuxCalls.FileLock { Type = WriteLock })));

    /// <remarks>
    /// A write lease is granted only to the last descriptor (fcntl(2)). Opening the file during the lease raises a signal, so one that is
    /// ignored is selected: the default SIGIO would terminate the process.
    /// </remarks>
    public override bool IsLastReference(SafeFileHandle file) =>
        StatusOf(file, WithLinks) is { Links: 0 }
        && LinuxCalls.Fcntl(file, SetSignal, UrgentSignal) == 0
        && LinuxCalls.Fcntl(file, SetLease, WriteLock) == 0
        && LinuxCalls.Fcntl(file, SetLease, NoLock) == 0;

    public override void CopyOwner(string directory, string path)
    {
        using var from = OpenWith(directory, flags: 0);
        if (StatusOf(from, WithOwners) is { } owners)
        {
            _ = LinuxCalls.LChown(path, owners.User, owners.Group);
        }
    }

    /// <remarks>The mode comes last, so that the wrong group never has its rights.</remarks>
    public override bool TryCopyAccess(string original, string path)
    {
        using var from = OpenUnlocked(original, FileAccess.Write);
        using var to = OpenUnlocked(path, FileAccess.Write);
        if (StatusOf(from, WithOwners) is not { } owners || LinuxCalls.FChown(to, owners.User, owners.Group) != 0)
        {
            return false;
        }

        var list = new byte[AttributeBytesMax];
        var bytes = LinuxCalls.GetAttribute(from, AccessList, list, list.Length);
        if (bytes <= 0)
        {
            _ = LinuxCalls.RemoveAttribute(to, AccessList); // The directory may have given it one.
        }
        else if (LinuxCalls.SetAttribute(to, AccessList, list, bytes, flags: 0) != 0)
        {
            return false;
        }

        File.SetUnixFileMode(to, File.GetUnixFileMode(from));
        return true;
    }

    public override byte[] ReadAttribute(string path, string name)
    {
        using var file = OpenUnlocked(path, FileAccess.Read);
        var value = new byte[Math.Max(0, LinuxCalls.GetAttribute(file, name, value: [], bytes: 0))];
        return LinuxCalls.GetAttribute(file, name, value, value.Length) == value.Length ? value : [];
    }

    public override bool TrySetAttribute(string path, string name, ReadOnlySpan<byte> value)
    {
        using var file = OpenUnlocked(path, FileAccess.Read);
        return (value.IsEmpty ? LinuxCalls.RemoveAttribute(file, name) : LinuxCalls.SetAttribute(file, name, value, value.Length, flags: 0))
            == 0;
    }

    /// <remarks>Uses O_APPEND. .NET tracks the offset itself, so a file truncated by logrotate would start with zeros.</remarks>
    public override FileStream OpenForAppend(string path, bool isPrivate)
    {
        const int Flags = AppendOnly | NoControllingTerminal | CloseOnExec;
        var mode = (int)(isPrivate ? OwnerOnly : WorldReadable);
        var descriptor = LinuxCalls.Open(path, Flags | UnixCalls.WriteOnly | CreateIfMissing | NonBlocking, mode);
        if (descriptor == -1 && SystemCallException.OfLastCall() is { Errno: not Errno.NoDevice } failure)
        {
            throw failure;
        }

        var file = new SafeFileHandle(descriptor, ownsHandle: true);
        var fileType = file.IsInvalid ? Pipe : StatusOf(file, WithType)?.Mode & FileTypeMask;
        if (fileType == Pipe)
        {
            // A pipe opened for reading and writing accepts lines without a reader and never fails with EPIPE.
            file.Dispose();
            file = OpenWith(path, Flags | UnixCalls.ReadWrite);
        }
        else if (isPrivate && fileType == RegularFile)
        {
            File.SetUnixFileMode(file, OwnerOnly); // Regular files only: never change the mode of /dev/null.
        }

        _ = LinuxCalls.Fcntl(file, SetFlags, AppendOnly); // Clears O_NONBLOCK.
        return new FileStream(file, FileAccess.Write, bufferSize: 0);
    }

    /// <remarks>
    /// A direct read gets the block layer's own error, such as ENODATA for a bad sector, and file systems have theirs for a bad checksum:
    /// EBADE, ENODATA, EBADMSG, EILSEQ, EUCLEAN and EREMOTEIO.
    /// </remarks>
    protected override Errno Translate(int number) => number is 52 or 61 or 74 or 84 or 117 or 121 ? Errno.InputOutput : (Errno)number;

    protected override void SyncWithMetadata(SafeFileHandle file) =>
        SystemCallException.ThrowIfFailed(UnixCalls.Retry(file, static file => UnixCalls.FSync(file)));

    private static LinuxCalls.FileStatus? StatusOf(SafeFileHandle file, uint wanted)
    {
        try
        {
            return LinuxCalls.Statx(file, path: "", EmptyPath, wanted, out var status) == 0 && (status.Mask & wanted) != 0 ? status : null;
        }
        catch (EntryPointNotFoundException)
        {
            return null; // C libraries before glibc 2.28 and musl 1.2.5 lack statx.
        }
    }
}
