using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Logging;

/// <summary>An append-only log file that can be reopened by path. It may be a named pipe that has no reader yet. Thread-safe.</summary>
internal sealed partial class LogFile : WriteOnlyStream
{
    // Linux constants for open, fcntl, errno and statx.
    private const int WriteOnly = 1;
    private const int ReadAndWrite = 2;
    private const int Create = 0x40;
    private const int NoControllingTerminal = 0x100; // O_NOCTTY: a server must not acquire a controlling terminal.
    private const int Append = 0x400;
    private const int NonBlocking = 0x800;
    private const int CloseOnExec = 0x80000;
    private const int SetFlags = 4;
    private const int ErrnoNoReader = 6;
    private const int AtEmptyPath = 0x1000;
    private const int StatxType = 1;
    private const int FileTypeMask = 0xF000;
    private const int Pipe = 0x1000;
    private const int RegularFile = 0x8000;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode WorldReadable = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly string _name;
    private readonly bool _isPrivate;
    private FileStream _file;
    private FileStream? _next; // Replaces the current file before the next write.

    /// <param name="path">The file's path.</param>
    /// <param name="name">Its description in messages, such as "audit log of --audit-log".</param>
    /// <param name="isPrivate">Whether only its owner may read it.</param>
    /// <exception cref="IOException">The file cannot be opened. The message says which file, why and what to do.</exception>
    public LogFile(string path, string name, bool isPrivate)
    {
        _path = path;
        _name = name;
        _isPrivate = isPrivate;
        _file = Open();
    }

    /// <summary>The size of the open file; null for a pipe or a terminal.</summary>
    public long? Bytes
    {
        get
        {
            lock (_gate)
            {
                SwitchToNextFile();
                return _file.CanSeek ? RandomAccess.GetLength(_file.SafeFileHandle) : null;
            }
        }
    }

    /// <summary>Reopens the file after log rotation.</summary>
    /// <exception cref="IOException">The file cannot be opened. Logging continues to the old file.</exception>
    public void Reopen()
    {
        Interlocked.Exchange(ref _next, Open())?.Dispose();
        RunUnlessWriting(SwitchToNextFile);
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        lock (_gate)
        {
            SwitchToNextFile();
            _file.Write(buffer);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            RunUnlessWriting(() =>
            {
                SwitchToNextFile();
                _file.Dispose();
            });
        }

        base.Dispose(disposing);
    }

    /// <summary>
    /// Runs the action unless a write is in progress. Never waits: a write to a full pipe blocks until it is read, and the process may
    /// need to exit.
    /// </summary>
    private void RunUnlessWriting(Action action)
    {
        if (_gate.TryEnter())
        {
            try
            {
                action();
            }
            finally
            {
                _gate.Exit();
            }
        }
    }

    private void SwitchToNextFile()
    {
        if (Interlocked.Exchange(ref _next, null) is { } next)
        {
            _file.Dispose();
            _file = next;
        }
    }

    private FileStream Open()
    {
        try
        {
            return OperatingSystem.IsLinux()
                ? OpenOnLinux()
                : new FileStream(_path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new IOException($"cannot open the {_name}: {failure.Message} (give a file that netcd may create or write)");
        }
    }

    [SupportedOSPlatform("linux")]
    private FileStream OpenOnLinux()
    {
        var file = OpenForAppend(WriteOnly | Create | NonBlocking);
        if (file.IsInvalid && Marshal.GetLastPInvokeError() != ErrnoNoReader)
        {
            throw new IOException($"{_path}: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        var fileType = file.IsInvalid ? Pipe : GetFileType(file);
        if (fileType == Pipe)
        {
            // A pipe opened for reading and writing accepts lines without a reader and never fails with EPIPE.
            file.Dispose();
            file = OpenForAppend(ReadAndWrite);
            if (file.IsInvalid)
            {
                throw new IOException($"{_path}: {Marshal.GetLastPInvokeErrorMessage()}");
            }
        }
        else if (_isPrivate && fileType == RegularFile)
        {
            File.SetUnixFileMode(file, OwnerOnly); // Regular files only: never change the mode of /dev/null.
        }

        SetControl(file, SetFlags, Append); // Clears O_NONBLOCK.
        return new FileStream(file, FileAccess.Write, bufferSize: 0);
    }

    /// <summary>Opens with O_APPEND. .NET tracks the offset itself, so a file truncated by logrotate would start with zeros.</summary>
    private SafeFileHandle OpenForAppend(int flags) => new(
        OpenFile(_path, flags | Append | NoControllingTerminal | CloseOnExec, (int)(_isPrivate ? OwnerOnly : WorldReadable)),
        ownsHandle: true);

    private static int GetFileType(SafeFileHandle file) =>
        GetStatus(file, "", AtEmptyPath, StatxType, out var status) == 0 ? status.Mode & FileTypeMask : 0;

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenFile(string path, int flags, int mode);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetStatus(SafeFileHandle file, string path, int flags, uint mask, out FileStatus status);

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int SetControl(SafeFileHandle file, int command, int flags);

    /// <summary>struct statx, whose layout is the same on all architectures.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct FileStatus
    {
        [FieldOffset(28)]
        public ushort Mode;
    }
}
