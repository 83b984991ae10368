using Microsoft.Win32.SafeHandles;

namespace Netcd.Platform.Unix;

/// <summary>The standard streams and the terminal on Linux and macOS.</summary>
/// <param name="localFlagsWord">The position of c_lflag in struct termios, in 32-bit words.</param>
internal abstract class UnixConsole(int localFlagsWord) : SystemConsole
{
    private const int InputDescriptor = 0;
    private const int ApplyNow = 0;
    private const uint Echo = 0x8;
    private const int TermiosWordsMax = 64; // It has 60 bytes on Linux, and 72 on macOS.

    /// <remarks>The framework's stream fails on a pipe that is non-blocking and still empty.</remarks>
    public sealed override Stream OpenInput() =>
        Console.IsInputRedirected ? new DescriptorInputStream(InputDescriptor) : Console.OpenStandardInput();

    public sealed override Stream OpenOutput(StandardOutputKind kind) => new DescriptorStream((int)kind);

    public sealed override bool TryEnableEscapes(StandardOutputKind kind) =>
        Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb")
        && !(kind == StandardOutputKind.Error ? Console.IsErrorRedirected : Console.IsOutputRedirected);

    public sealed override bool IsOutputFile()
    {
        using var handle = new SafeFileHandle((int)StandardOutputKind.Output, ownsHandle: false);
        using var output = new FileStream(handle, FileAccess.Write, bufferSize: 0);
        return output.CanSeek;
    }

    public sealed override bool IsInBackground() =>
        UnixCalls.GetForegroundGroup((int)StandardOutputKind.Error) is > 0 and var group && group != UnixCalls.GetProcessGroup();

    public sealed override NoEchoInput OpenInputWithoutEcho() => Silence(new SafeFileHandle(InputDescriptor, ownsHandle: false));

    public sealed override NoEchoInput? OpenTerminalWithoutEcho()
    {
        try
        {
            return Silence(File.OpenHandle("/dev/tty", FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        }
        catch (Exception missing) when (missing is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <remarks>Opens /dev/null on each closed descriptor (<c>&gt;&amp;-</c>), and keeps it open.</remarks>
    public sealed override void ReserveClosedStreams()
    {
        try
        {
            while (true)
            {
                var devNull = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
                if (devNull.DangerousGetHandle() > (int)StandardOutputKind.Error)
                {
                    devNull.Dispose();
                    return;
                }

                devNull.SetHandleAsInvalid(); // Leak the descriptor, so that it stays open.
            }
        }
        catch (Exception missing) when (missing is IOException or UnauthorizedAccessException)
        {
            // For example, in a chroot without /dev.
        }
    }

    private NoEchoInput Silence(SafeFileHandle terminal)
    {
        var original = new uint[TermiosWordsMax];
        var isTerminal = UnixCalls.GetTerminalAttributes(terminal, original) == 0;
        uint[] silent = [.. original];
        silent[localFlagsWord] &= ~Echo;
        return new NoEchoInput(new FileStream(terminal, FileAccess.Read, bufferSize: 0), isSilent =>
        {
            if (isTerminal)
            {
                _ = UnixCalls.SetTerminalAttributes(terminal, ApplyNow, isSilent ? silent : original);
            }
        });
    }
}
