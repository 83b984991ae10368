using System.Runtime.InteropServices;

namespace Netcd.Hosting;

/// <summary>Signal handling, with Linux signal numbers.</summary>
internal static partial class SystemSignal
{
    public const int HangUp = 1;
    public const int Interrupt = 2;
    public const int Terminate = 15;

    private const nint DefaultAction = 0;

    /// <summary>
    /// Registers a signal handler, even if the process inherited the signal as ignored, which the runtime would leave unchanged. nohup
    /// ignores SIGHUP, and a shell without job control ignores SIGINT for background programs.
    /// </summary>
    public static PosixSignalRegistration Handle(int signal, Action<PosixSignalContext> handler)
    {
        SetAction(signal, DefaultAction);
        return PosixSignalRegistration.Create((PosixSignal)signal, handler);
    }

    /// <summary>Terminates this process with a signal. Returns only if that is impossible, as for PID 1 in a container.</summary>
    public static void TerminateWith(int signal)
    {
        // PID 1 ignores signals that have no handler, and its exit status does not report a signal.
        if (Environment.ProcessId != 1)
        {
            SetAction(signal, DefaultAction);
            if (Kill(Environment.ProcessId, signal) == 0)
            {
                Thread.Sleep(Timeout.Infinite); // The signal may reach another thread a moment later.
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetAction(int signal, nint action);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int processId, int signal);
}
