using System.Runtime.InteropServices;

namespace Netcd.Ctl.CommandLine;

/// <summary>Turns Ctrl-C into a cancellation for long-running commands, so that they can clean up instead of being killed.</summary>
internal sealed class CtrlCHandler : IDisposable
{
    private readonly CancellationTokenSource _interrupted;
    private readonly PosixSignalRegistration _signal;
    private readonly PosixSignalRegistration? _sigterm;

    /// <param name="other">A token whose cancellation has the same effect as Ctrl-C.</param>
    public CtrlCHandler(CancellationToken other = default)
    {
        _interrupted = CancellationTokenSource.CreateLinkedTokenSource(other);
        _signal = PosixSignalRegistration.Create(PosixSignal.SIGINT, Cancel);
    }

    /// <summary>Whether SIGTERM has the same effect as Ctrl-C.</summary>
    public bool HandlesSigterm
    {
        get => _sigterm is not null;
        init => _sigterm = value ? PosixSignalRegistration.Create(PosixSignal.SIGTERM, Cancel) : null;
    }

    /// <summary>Canceled by Ctrl-C.</summary>
    public CancellationToken Token => _interrupted.Token;

    public void Dispose()
    {
        _signal.Dispose();
        _sigterm?.Dispose();
        _interrupted.Dispose();
    }

    private void Cancel(PosixSignalContext signal)
    {
        signal.Cancel = true;
        _interrupted.Cancel();
    }
}
