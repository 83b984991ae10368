using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Netcd.Platform.Windows;

/// <summary>Runs this process under the service control manager. A stop request arrives as <see cref="ProcessSignal.Terminate"/>.</summary>
[SupportedOSPlatform("windows")]
public static unsafe class WindowsService
{
    private const uint OwnProcess = 0x10;
    private const uint StopWaitHintMs = 30_000;

    // The states.
    private const uint Stopped = 1;
    private const uint StopPending = 3;
    private const uint Running = 4;

    // The controls, and the flags that accept them.
    private const uint Stop = 1;
    private const uint Interrogate = 4;
    private const uint Shutdown = 5;
    private const uint AcceptStopAndShutdown = 1 | 4;

    // The error codes.
    private const uint NotImplemented = 120;
    private const uint ServiceSpecificError = 1066;

    private static readonly CancellationTokenSource StopSource = new();
    private static readonly Lock ReportGate = new();
    private static Func<int>? _body;
    private static uint _state;
    private static nint _service;
    private static int _exitCode;

    internal static bool IsRunning => _service != 0;

    internal static CancellationToken StopRequested => StopSource.Token;

    /// <summary>Runs the body as the service, and returns its exit code. Returns null if no service manager started this process.</summary>
    public static int? Run(Func<int> body)
    {
        _body = body;
        fixed (char* unusedName = "")
        {
            var table = stackalloc Advapi32.ServiceTableEntry[] { new() { Name = unusedName, Main = &ServiceMain }, default };
            return Advapi32.StartServiceDispatcher(table) ? _exitCode : null;
        }
    }

    /// <remarks>
    /// Reports "running" before the member is ready. A member may wait for its peers indefinitely, and a service that is still starting
    /// cannot be stopped.
    /// </remarks>
    [UnmanagedCallersOnly]
    private static void ServiceMain(uint count, char** arguments)
    {
        _service = Advapi32.RegisterServiceHandler(arguments[0], &HandleControl, context: 0);
        Report(Running);
        _exitCode = _body!(); // Run has set it.
        SchannelKeys.RemoveAll(); // Windows may end the process as soon as it has reported "stopped", before any exit handler runs.
        Report(Stopped);
    }

    [UnmanagedCallersOnly]
    private static uint HandleControl(uint control, uint eventType, nint eventData, nint context)
    {
        if (control is Stop or Shutdown)
        {
            Report(StopPending);
            StopSource.Cancel();
        }

        return control is Stop or Shutdown or Interrogate ? 0 : NotImplemented;
    }

    /// <summary>Reports nothing after "stopped": that closes the status handle, and a later call can crash the process.</summary>
    private static void Report(uint state)
    {
        lock (ReportGate)
        {
            if (_state == Stopped)
            {
                return;
            }

            _state = state;
            Advapi32.SetServiceStatus(_service, new Advapi32.ServiceStatus
            {
                Type = OwnProcess,
                State = state,
                ControlsAccepted = state == Running ? AcceptStopAndShutdown : 0,
                Win32ExitCode = _exitCode == 0 ? 0 : ServiceSpecificError,
                ServiceExitCode = _exitCode,
                WaitHintMs = state == StopPending ? StopWaitHintMs : 0,
            });
        }
    }
}
