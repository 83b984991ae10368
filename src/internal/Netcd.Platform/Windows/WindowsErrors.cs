using System.Runtime.InteropServices;

namespace Netcd.Platform.Windows;

/// <summary>Translates the error codes of winerror.h.</summary>
internal static class WindowsErrors
{
    public const int FileNotFound = 2;

    private const uint Win32Facility = 0x8007;

    /// <summary>Returns 0 if a call succeeded, and otherwise its error code.</summary>
    public static int Of(bool succeeded) => succeeded ? 0 : Marshal.GetLastPInvokeError();

    /// <summary>Accepts an error code, or the HRESULT that .NET makes of it.</summary>
    public static Errno Translate(int number) => ((uint)number >> 16 == Win32Facility ? number & ushort.MaxValue : number) switch
    {
        0 => Errno.None,
        1 or 50 or 120 => Errno.NotSupported, // INVALID_FUNCTION, NOT_SUPPORTED, CALL_NOT_IMPLEMENTED
        FileNotFound or 3 => Errno.NoEntry, // PATH_NOT_FOUND
        4 => Errno.TooManyOpenFiles,
        5 => Errno.AccessDenied,
        6 => Errno.BadDescriptor,
        19 => Errno.ReadOnlyFileSystem, // WRITE_PROTECT
        23 or 29 or 30 or 483 or 1117 => Errno.InputOutput, // CRC, WRITE_FAULT, READ_FAULT, DEVICE_HARDWARE_ERROR, IO_DEVICE
        32 or 33 => Errno.WouldBlock, // SHARING_VIOLATION, LOCK_VIOLATION
        39 or 112 => Errno.NoSpace, // HANDLE_DISK_FULL, DISK_FULL
        87 => Errno.InvalidArgument,
        109 or 232 or 233 => Errno.BrokenPipe, // BROKEN_PIPE, NO_DATA, PIPE_NOT_CONNECTED
        267 => Errno.NotADirectory,
        1295 => Errno.QuotaExceeded,
        _ => Errno.Other,
    };
}
