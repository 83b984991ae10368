namespace Netcd.Platform.Linux;

/// <summary>A signal that costs one system call on each side; see futex(2).</summary>
/// <remarks>
/// The runtime's events signal a condition variable while they hold its mutex. The woken thread then blocks on that mutex, which doubles
/// the context switches.
/// </remarks>
/// <param name="systemCall">The number of the call on this architecture. The C library has no function for it.</param>
internal sealed class FutexSignal(int systemCall) : ThreadSignal
{
    private const int WaitPrivate = 128;
    private const int WakePrivate = 129;

    private readonly int[] _isSet = GC.AllocateArray<int>(length: 1, pinned: true); // The kernel knows a futex by its address.

    public override void Wake()
    {
        if (Interlocked.Exchange(ref _isSet[0], 1) == 0)
        {
            _ = LinuxCalls.Futex(systemCall, ref _isSet[0], WakePrivate, value: 1, timeout: default);
        }
    }

    public override void Wait(int timeoutMs)
    {
        ReadOnlySpan<nint> timeSpec = [timeoutMs / 1000, timeoutMs % 1000 * 1_000_000];
        _ = LinuxCalls.Futex(systemCall, ref _isSet[0], WaitPrivate, value: 0, timeoutMs == Timeout.Infinite ? default : timeSpec);
        Interlocked.Exchange(ref _isSet[0], 0);
    }
}
