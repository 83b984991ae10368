using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Netcd.Platform.Linux;

namespace Netcd.Platform;

/// <summary>Wakes one thread, as an auto-reset event does. Any thread may set it, and only one may wait.</summary>
public abstract class ThreadSignal
{
    public static ThreadSignal Create() => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 when OperatingSystem.IsLinux() => new FutexSignal(systemCall: 202),
        Architecture.Arm64 when OperatingSystem.IsLinux() => new FutexSignal(systemCall: 98),
        _ => new EventSignal(),
    };

    /// <summary>Ends the current wait, or else the next.</summary>
    public abstract void Wake();

    /// <summary>Waits for <see cref="Wake"/> or the timeout, which may be <see cref="Timeout.Infinite"/>. It may return early.</summary>
    public abstract void Wait(int timeoutMs);

    [SuppressMessage("Design", "CA1001", Justification = "Another thread may be about to set the event. Its finalizer closes it.")]
    private sealed class EventSignal : ThreadSignal
    {
        private readonly AutoResetEvent _event = new(initialState: false);

        public override void Wake() => _event.Set();

        public override void Wait(int timeoutMs) => _event.WaitOne(timeoutMs);
    }
}
