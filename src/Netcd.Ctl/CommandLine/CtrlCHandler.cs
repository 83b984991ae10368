using System.Runtime.InteropServices;

namespace Netcd.Ctl.CommandLine;

/// <summary>Turns Ctrl-C into a cancellation for long-running commands, so that they can clean up instead of being killed.</summary>
internal sealed class CtrlCHandler : IDisposable
{
    private readonly CancellationTokenSource _interrupted;
    private readonly PosixSignalRegistration _signal;

    /// <param name="other">A token whose cancellation has the same effect as Ctrl-C.</param>
    public CtrlCHandler(CancellationToken other = default)
    {
        _interrupted = CancellationTokenSource.CreateLinkedTokenSource(other);
        _signal = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal =>
        {
            signal.Cancel = true;
            _interrupted.Cancel();
        });
    }

    /// <summary>Canceled by Ctrl-C.</summary>
    public CancellationToken Token => _interrupted.Token;

    public void Dispose()
    {
        _signal.Dispose();
        _interrupted.Dispose();
    }
}
