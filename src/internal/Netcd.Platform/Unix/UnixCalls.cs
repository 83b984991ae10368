using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Platform.Unix;

/// <summary>The C library's functions that Linux and macOS share.</summary>
/// <remarks>
/// open and fcntl are variadic. Apple's Arm ABI passes variadic arguments on the stack, which P/Invoke cannot do, so only their fixed
/// arguments are declared here.
/// </remarks>
internal static partial class UnixCalls
{
    public const int ReadOnly = 0;
    public const int WriteOnly = 1;
    public const int ReadWrite = 2;

    public const short Readable = 1;
    public const short Writable = 4;

    /// <summary>Repeats a call that a signal interrupts. Returns 0 or the errno.</summary>
    public static int Retry<T>(T argument, Func<T, int> call)
    {
        while (call(argument) == -1)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error != (int)Errno.Interrupted)
            {
                return error;
            }
        }

        return 0;
    }

    /// <summary>Call it after a read or a write has failed. It returns when that can be repeated, and throws if it cannot.</summary>
    public static void WaitToRepeat(int descriptor, short events)
    {
        var failure = SystemCallException.OfLastCall();
        switch (failure.Errno)
        {
            case Errno.Interrupted:
                break;
            case Errno.WouldBlock: // Another process shares the descriptor and made it non-blocking.
                var request = new PollDescriptor { Descriptor = descriptor, Events = events };
                _ = Poll(ref request, count: 1, timeoutMs: -1);
                break;
            default:
                throw failure;
        }
    }

    /// <summary>Opens an existing file or directory. Returns 0 or the errno.</summary>
    public static int TryOpen(string path, int flags, out SafeFileHandle file)
    {
        var descriptor = -1;
        var error = Retry(flags, flags => descriptor = Open(path, flags));
        file = new SafeFileHandle(descriptor, ownsHandle: true);
        return error;
    }

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    public static partial int FSync(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "tcgetpgrp")]
    public static partial int GetForegroundGroup(int descriptor);

    [LibraryImport("libc", EntryPoint = "getpgrp")]
    public static partial int GetProcessGroup();

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    public static partial int Flock(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    public static partial int Fcntl(SafeFileHandle file, int command);

    [LibraryImport("libc", EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    public static partial nint RealPath(string path, [Out] byte[] resolved);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    public static partial nint Read(int descriptor, Span<byte> buffer, nint count);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    public static partial nint Write(int descriptor, ReadOnlySpan<byte> buffer, nint count);

    [LibraryImport("libc", EntryPoint = "tcgetattr")]
    public static partial int GetTerminalAttributes(SafeFileHandle terminal, [Out] uint[] attributes);

    [LibraryImport("libc", EntryPoint = "tcsetattr")]
    public static partial int SetTerminalAttributes(SafeFileHandle terminal, int when, [In] uint[] attributes);

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    public static partial int GetLimit(int resource, out ResourceLimit limit);

    [LibraryImport("libc", EntryPoint = "signal")]
    public static partial nint SetSignalAction(int signal, nint action);

    [LibraryImport("libc", EntryPoint = "sigaction")]
    public static partial int GetSignalAction(int signal, nint newAction, Span<nint> action);

    [LibraryImport("libc", EntryPoint = "kill")]
    public static partial int Kill(int processId, int signal);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollDescriptor awaited, nuint count, int timeoutMs);

    /// <summary>struct rlimit.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct ResourceLimit
    {
        public ulong Soft;
        public ulong Hard;
    }

    /// <summary>struct pollfd.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct PollDescriptor
    {
        public int Descriptor;
        public short Events;
        public short ReturnedEvents;
    }
}
