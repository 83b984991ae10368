using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Netcd.Platform.Windows;

/// <summary>This process on Windows, where console events and the service manager take the place of signals.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsProcess : SystemProcess
{
    private const int SignalExitCodeBase = 128; // As a Unix shell reports it.

    public override string SystemName => "windows";

    public override int OpenFilesMax => 1 << 24; // The kernel's limit on the handles of a process.

    public override string DefaultEditor => "notepad";

    public override int VariableBytesMax => 32_767; // The limit counts UTF-16 units, which are never more than UTF-8 bytes.

    public override long CountOpenFiles()
    {
        using var process = Process.GetCurrentProcess();
        return process.HandleCount;
    }

    /// <remarks>
    /// .NET maps SIGINT to Ctrl-C, SIGQUIT to Ctrl-Break, SIGHUP to a closed console, and SIGTERM to the shutdown event. A program in a
    /// user's console never gets that event: Windows ends it at logoff, before the shutdown.
    /// </remarks>
    public override IDisposable Handle(ProcessSignal signal, Action handler) => signal switch
    {
        ProcessSignal.Terminate when WindowsService.IsRunning => WindowsService.StopRequested.Register(handler),
        ProcessSignal.Terminate => new ConsoleEvents(handler, PosixSignal.SIGQUIT, PosixSignal.SIGHUP, PosixSignal.SIGTERM),
        ProcessSignal.Interrupt => new ConsoleEvents(handler, PosixSignal.SIGINT),
        _ => new ConsoleEvents(handler),
    };

    public override void TerminateWith(ProcessSignal signal)
    {
        if (!WindowsService.IsRunning) // A service returns, and reports that it has stopped.
        {
            Environment.Exit(SignalExitCodeBase + (int)signal);
        }
    }

    /// <remarks>A console event would reach every process of the console, this one too.</remarks>
    public override bool TryRequestExit(int processId) => false;

    public override ProcessStartInfo ShellCommand(string command, string file) =>
        new(Path.Combine(Environment.SystemDirectory, "cmd.exe"), $"/d /s /c \"{command} \"{file}\"\"");

    private protected override IEnumerable<string> NamesOf(string program) =>
        (Environment.GetEnvironmentVariable("PATHEXT") ?? ".COM;.EXE;.BAT;.CMD").Split(';', StringSplitOptions.RemoveEmptyEntries)
            .Prepend("").Select(extension => program + extension);

    private protected override bool IsExecutable(string file) => Path.HasExtension(file) && File.Exists(file);

    private sealed class ConsoleEvents(Action handler, params PosixSignal[] events) : IDisposable
    {
        private readonly PosixSignalRegistration[] _registrations =
            [.. events.Select(one => PosixSignalRegistration.Create(one, context => Receive(context, handler)))];

        public void Dispose() => Array.ForEach(_registrations, static registration => registration.Dispose());

        private static void Receive(PosixSignalContext context, Action handler)
        {
            context.Cancel = true;
            handler();
            if (context.Signal is PosixSignal.SIGHUP or PosixSignal.SIGTERM)
            {
                Thread.Sleep(Timeout.Infinite); // Windows ends the process as soon as this returns, and otherwise allows five seconds.
            }
        }
    }
}
