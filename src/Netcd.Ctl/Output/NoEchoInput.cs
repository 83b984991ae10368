using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Ctl.Output;

/// <summary>Terminal input with echo turned off for the whole lifetime of this object.</summary>
/// <remarks><see cref="Console.ReadKey(bool)"/> echoes what is typed before and between its calls.</remarks>
internal sealed class NoEchoInput : IDisposable
{
    private const int InputDescriptor = 0;
    private const int TcsaNow = 0;
    private const uint Echo = 0x8;

    // struct termios is 60 bytes on Linux. It starts with four 32-bit fields, and the fourth, c_lflag, holds ECHO.
    private const int TermiosWords = 64;
    private const int LocalFlagsIndex = 3;

    private readonly uint[] _savedAttributes = new uint[TermiosWords];
    private readonly int _descriptor;
    private readonly FileStream _stream;
    private readonly PosixSignalRegistration _interrupt;

    private NoEchoInput(SafeFileHandle terminal)
    {
        _descriptor = terminal.DangerousGetHandle().ToInt32();
        _stream = new FileStream(terminal, FileAccess.Read, bufferSize: 0);
        _interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => Restore()); // The process exits after this.
        if (GetAttributes(_descriptor, ref _savedAttributes[0]) == 0)
        {
            uint[] noEcho = [.. _savedAttributes];
            noEcho[LocalFlagsIndex] &= ~Echo;
            _ = SetAttributes(_descriptor, TcsaNow, in noEcho[0]);
        }
    }

    public Stream Input => _stream;

    /// <summary>Uses standard input, which must be a terminal.</summary>
    public static NoEchoInput FromStandardInput() => new(new SafeFileHandle(InputDescriptor, ownsHandle: false));

    /// <summary>Opens the controlling terminal, regardless of standard input. Returns null if there is none.</summary>
    public static NoEchoInput? FromControllingTerminal()
    {
        try
        {
            return new NoEchoInput(File.OpenHandle("/dev/tty", FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        }
        catch (Exception missing) when (missing is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void Dispose()
    {
        Restore();
        _interrupt.Dispose();
        _stream.Dispose();
    }

    private void Restore()
    {
        if (_savedAttributes[LocalFlagsIndex] != 0)
        {
            _ = SetAttributes(_descriptor, TcsaNow, in _savedAttributes[0]);
        }
    }

    [DllImport("libc", EntryPoint = "tcgetattr")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int GetAttributes(int descriptor, ref uint attributes);

    [DllImport("libc", EntryPoint = "tcsetattr")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SetAttributes(int descriptor, int when, in uint attributes);
}
