using Netcd.Platform.Linux;
using Netcd.Platform.MacOS;
using Netcd.Platform.Windows;

namespace Netcd.Platform;

/// <summary>The standard streams and the terminal. Files and pipes carry bytes unchanged, and terminals use UTF-8.</summary>
public abstract class SystemConsole
{
    public static SystemConsole Current { get; } =
        OperatingSystem.IsWindows() ? new WindowsConsole() : OperatingSystem.IsMacOS() ? new MacOSConsole() : new LinuxConsole();

    public abstract Stream OpenInput();

    /// <summary>
    /// Opens an unbuffered stream whose writes throw <see cref="SystemCallException"/>. The streams of <see cref="Console"/> hide a
    /// broken pipe, and send initialization codes to a terminal.
    /// </summary>
    public abstract Stream OpenOutput(StandardOutputKind kind);

    /// <summary>Enables escape sequences for colors and the cursor. Returns false if the stream is no terminal that has them.</summary>
    public abstract bool TryEnableEscapes(StandardOutputKind kind);

    /// <summary>Returns the width of the terminal of standard error, or null if it is unknown.</summary>
    public virtual int? MeasureErrorColumns() => null;

    /// <summary>Whether standard output is known to be a file, whose content no other program shows meanwhile.</summary>
    public virtual bool IsOutputFile() => false;

    /// <summary>Whether another job, such as a shell with its prompt, has the terminal of standard error.</summary>
    public virtual bool IsInBackground() => false;

    /// <summary>Turns off the echo of standard input, which must be a terminal.</summary>
    public abstract NoEchoInput OpenInputWithoutEcho();

    /// <summary>Opens the process's terminal without echo, regardless of standard input. Returns null if there is none.</summary>
    public abstract NoEchoInput? OpenTerminalWithoutEcho();

    /// <summary>Keeps sockets and files from taking the place of a standard stream that the parent has closed.</summary>
    public virtual void ReserveClosedStreams()
    {
    }
}
