using System.Runtime.InteropServices;

namespace Netcd.Platform;

/// <summary>Terminal input with echo turned off until this object is disposed, or Ctrl-C ends the process.</summary>
/// <remarks><see cref="Console.ReadKey(bool)"/> echoes what is typed before and between its calls.</remarks>
public sealed class NoEchoInput : IDisposable
{
    private readonly Action<bool> _setSilent;
    private readonly PosixSignalRegistration _interrupt;

    /// <param name="input">The terminal, disposed with this object.</param>
    /// <param name="setSilent">Turns echo off if called with true, and restores the original mode if called with false.</param>
    internal NoEchoInput(Stream input, Action<bool> setSilent)
    {
        (Input, _setSilent) = (input, setSilent);
        _interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => setSilent(false)); // The process exits after this.
        setSilent(true);
    }

    public Stream Input { get; }

    public void Dispose()
    {
        _setSilent(false);
        _interrupt.Dispose();
        Input.Dispose();
    }
}
