using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Platform.Windows;

/// <summary>The standard streams on Windows. A console is read and written in UTF-16, so that its code page does not matter.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsConsole : SystemConsole
{
    private const int InputHandle = -10; // Standard output and standard error follow at -11 and -12.
    private const uint EchoInput = 4;
    private const uint VirtualTerminalProcessing = 4;

    public override Stream OpenInput()
    {
        var input = HandleOf(InputHandle);
        return Kernel32.GetConsoleMode(input, out _) ? new ConsoleInputStream(input) : Console.OpenStandardInput();
    }

    public override Stream OpenOutput(StandardOutputKind kind) =>
        WindowsService.IsRunning ? new EventLogStream() : new HandleOutputStream(HandleOf(InputHandle - (int)kind));

    public override bool TryEnableEscapes(StandardOutputKind kind)
    {
        using var output = HandleOf(InputHandle - (int)kind);
        return Kernel32.GetConsoleMode(output, out var mode) && Kernel32.SetConsoleMode(output, mode | VirtualTerminalProcessing);
    }

    public override NoEchoInput OpenInputWithoutEcho() => Silence(HandleOf(InputHandle));

    public override NoEchoInput? OpenTerminalWithoutEcho()
    {
        var console = Kernel32.CreateFile(
            "CONIN$", Kernel32.GenericRead | Kernel32.GenericWrite, FileShare.ReadWrite, security: 0, FileMode.Open, flags: 0, template: 0);
        return console.IsInvalid ? null : Silence(console);
    }

    private static SafeFileHandle HandleOf(int kind) => new(Kernel32.GetStdHandle(kind), ownsHandle: false);

    /// <remarks>The NUL device also counts as not redirected for .NET.</remarks>
    private static NoEchoInput Silence(SafeFileHandle console) => Kernel32.GetConsoleMode(console, out var mode)
        ? new(new ConsoleInputStream(console), isSilent => Kernel32.SetConsoleMode(console, isSilent ? mode & ~EchoInput : mode))
        : new(Stream.Null, static _ => { });
}
