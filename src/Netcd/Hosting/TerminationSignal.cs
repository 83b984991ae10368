using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging;

namespace Netcd.Hosting;

/// <summary>
/// Waits for SIGTERM or SIGINT and re-raises the signal after a clean shutdown, so that a shell or supervisor sees exit code 143 or
/// 130. A second signal terminates the process immediately.
/// </summary>
internal sealed class TerminationSignal : IDisposable
{
    /// <summary>Completes with Go's name for the first signal: "terminated" or "interrupt".</summary>
    private readonly TaskCompletionSource<string> _received = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Action _beforeForcedExit;
    private readonly ILogger _logger;
    private readonly PosixSignalRegistration[] _registrations;
    private int _signalNumber;

    public TerminationSignal(Action beforeForcedExit, ILogger logger)
    {
        _beforeForcedExit = beforeForcedExit;
        _logger = logger;
        _registrations =
        [
            SystemSignal.Handle(SystemSignal.Terminate, context => Receive(context, SystemSignal.Terminate, "terminated")),
            SystemSignal.Handle(SystemSignal.Interrupt, context => Receive(context, SystemSignal.Interrupt, "interrupt")),
        ];
    }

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
    /// Terminates this process with the signal it received. Returns only if that is impossible, as for PID 1 in a container.
    /// </summary>
    public void TerminateProcess() => SystemSignal.TerminateWith(_signalNumber);

    public void Dispose()
    {
        foreach (var registration in _registrations)
        {
            registration.Dispose();
        }
    }

    private void Receive(PosixSignalContext context, int number, string name)
    {
        context.Cancel = true; // Otherwise the runtime terminates the process after this handler.
        if (Interlocked.CompareExchange(ref _signalNumber, number, comparand: 0) == 0)
        {
            _received.SetResult(name);
            return;
        }

        _beforeForcedExit();
        TerminateProcess();
        Environment.Exit(exitCode: 0);
    }
}
