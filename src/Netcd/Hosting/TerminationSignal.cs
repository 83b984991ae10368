using Microsoft.Extensions.Logging;
using Netcd.Platform;

namespace Netcd.Hosting;

/// <summary>
/// Waits for SIGTERM or SIGINT and re-raises the signal after a clean shutdown, so that a shell or supervisor sees exit code 143 or
/// 130. A second signal terminates the process immediately.
/// </summary>
internal sealed class TerminationSignal : IDisposable
{
    private static volatile bool _isAwaited;

    /// <summary>Completes with Go's name for the first signal: "terminated" or "interrupt".</summary>
    private readonly TaskCompletionSource<string> _received = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Action _beforeForcedExit;
    private readonly ILogger _logger;
    private readonly IDisposable[] _registrations;
    private int _signalNumber;

    public TerminationSignal(Action beforeForcedExit, ILogger logger)
    {
        _beforeForcedExit = beforeForcedExit;
        _logger = logger;
        _registrations =
        [
            SystemProcess.Current.Handle(ProcessSignal.Terminate, () => Receive(ProcessSignal.Terminate, "terminated")),
            SystemProcess.Current.Handle(ProcessSignal.Interrupt, () => Receive(ProcessSignal.Interrupt, "interrupt")),
        ];
        _isAwaited = true;
    }

    public bool HasArrived => _received.Task.IsCompleted;

    /// <summary>Lets SIGTERM end process 1 while no server waits for it. Without a handler, the kernel would drop it.</summary>
    public static IDisposable? HandleAsProcess1(int exitCode) =>
        Environment.ProcessId != 1 ? null : SystemProcess.Current.Handle(ProcessSignal.Terminate, () =>
        {
            if (!_isAwaited)
            {
                Environment.Exit(exitCode);
            }
        });

    /// <summary>Waits for a signal or for <paramref name="other"/>. If the signal comes first, logs it and returns true.</summary>
    public async Task<bool> ArrivesBeforeAsync(Task other)
    {
        if (await Task.WhenAny(other, _received.Task) == other)
        {
            return false;
        }

        var name = await _received.Task;
        HostLog.ShuttingDown(_logger, name);
        return true;
    }

    /// <summary>
    /// Terminates this process with the signal it received. Returns only if that is impossible, as for PID 1 or a Windows service.
    /// </summary>
    public void TerminateProcess() => SystemProcess.Current.TerminateWith((ProcessSignal)_signalNumber);

    public void Dispose()
    {
        _isAwaited = false;
        foreach (var registration in _registrations)
        {
            registration.Dispose();
        }
    }

    private void Receive(ProcessSignal signal, string name)
    {
        if (Interlocked.CompareExchange(ref _signalNumber, (int)signal, comparand: 0) == 0)
        {
            _received.SetResult(name);
            return;
        }

        _beforeForcedExit();
        TerminateProcess();
        Environment.Exit(exitCode: 0);
    }
}
