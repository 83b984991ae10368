using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Netcd.Platform.Unix;

/// <summary>The process operations that Linux and macOS share.</summary>
/// <param name="openFilesResource">The value of RLIMIT_NOFILE.</param>
/// <param name="descriptorDirectory">The directory that lists this process's descriptors.</param>
[UnsupportedOSPlatform("windows")]
internal abstract class UnixProcess(int openFilesResource, string descriptorDirectory) : SystemProcess
{
    private const int KillSignal = 9;
    private const nint DefaultAction = 0;
    private const nint IgnoreAction = 1;
    private const int SignalActionWords = 32; // More than struct sigaction has on any system.
    private const UnixFileMode Executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    public sealed override int OpenFilesMax =>
        UnixCalls.GetLimit(openFilesResource, out var limit) == 0 ? (int)Math.Min(limit.Soft, int.MaxValue) : int.MaxValue;

    public sealed override string DefaultEditor => "vi";

    /// <remarks>MAX_ARG_STRLEN of Linux. macOS limits only the sum, to more than this.</remarks>
    public sealed override int VariableBytesMax => 128 * 1024;

    public sealed override long CountOpenFiles() =>
        Directory.Exists(descriptorDirectory) ? Directory.EnumerateFileSystemEntries(descriptorDirectory).LongCount() : 0;

    /// <remarks>
    /// Works even if the process inherited the signal as ignored, which the runtime would leave unchanged. nohup ignores SIGHUP, and a
    /// shell without job control ignores SIGINT for background programs.
    /// </remarks>
    public sealed override IDisposable Handle(ProcessSignal signal, Action handler)
    {
        // At the first registration, the runtime decides for good whether it handles SIGINT. So no signal may be ignored by then, and
        // none that has its handler may be reset later.
        foreach (var ignored in Enum.GetValues<ProcessSignal>().Where(IsIgnored))
        {
            UnixCalls.SetSignalAction((int)ignored, DefaultAction);
        }

        return PosixSignalRegistration.Create((PosixSignal)signal, context =>
        {
            context.Cancel = true; // Otherwise the runtime terminates the process after this handler.
            handler();
        });
    }

    public sealed override void TerminateWith(ProcessSignal signal)
    {
        // PID 1 ignores signals that have no handler, and its exit status does not report a signal.
        if (Environment.ProcessId != 1)
        {
            UnixCalls.SetSignalAction((int)signal, DefaultAction);
            if (UnixCalls.Kill(Environment.ProcessId, (int)signal) == 0)
            {
                Thread.Sleep(Timeout.Infinite); // The signal may reach another thread a moment later.
            }
        }
    }

    public sealed override bool TryRequestExit(int processId)
    {
        _ = UnixCalls.Kill(processId, (int)ProcessSignal.Terminate); // This fails harmlessly if the process has just exited.
        return true;
    }

    public sealed override void Kill(int processId) => _ = UnixCalls.Kill(processId, KillSignal);

    public sealed override ProcessStartInfo ShellCommand(string command, string file) =>
        new("/bin/sh", ["-c", $"{command} \"$1\"", "sh", file]);

    private protected sealed override bool IsExecutable(string file) => File.Exists(file) && (File.GetUnixFileMode(file) & Executable) != 0;

    private static bool IsIgnored(ProcessSignal signal)
    {
        Span<nint> action = stackalloc nint[SignalActionWords];
        return UnixCalls.GetSignalAction((int)signal, newAction: 0, action) == 0 && action[0] == IgnoreAction; // The handler comes first.
    }
}
