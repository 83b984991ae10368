using Netcd.Raft;
using Netcd.Server.Snapshots;

namespace Netcd.Server.Driver;

/// <summary>The turns of a driver, one after another, until the member ends.</summary>
/// <param name="driver">Does the work of a turn.</param>
/// <param name="inbox">Where the driver's own thread waits between turns.</param>
/// <param name="snapshots">What may be under way at the end.</param>
/// <param name="onStopped">Told how the member ended.</param>
/// <param name="onFailed">Told why it had to end.</param>
internal sealed class DriverLoop(
    MemberDriver driver, DriverInbox inbox, Snapshotter snapshots, Action<MemberStopReason> onStopped, Action<Exception> onFailed)
{
    private MemberStopReason? _end;
    private bool _isFinished;

    /// <summary>For the simulator, which inspects it between iterations.</summary>
    public RaftNode Node => driver.Node;

    /// <summary>Whether there is work to do now.</summary>
    public bool HasWork => !_isFinished && (_end is null ? driver.HasWork : !snapshots.IsSaving);

    private bool IsRunning => !_isFinished && _end is null;

    /// <summary>Runs iterations until the member stops, and waits for work in between.</summary>
    public void Run()
    {
        while (IsRunning)
        {
            if (driver.HasWork)
            {
                RunIteration();
            }
            else
            {
                inbox.Wait();
            }
        }

        if (!_isFinished)
        {
            Task.WaitAny(snapshots.Saving); // This thread has nothing else to do.
            RunIteration();
        }
    }

    /// <summary>Runs one iteration.</summary>
    public void RunIteration()
    {
        try
        {
            _end ??= driver.RunIteration();
            if (_end is { } end && !snapshots.IsSaving)
            {
                snapshots.Saving.GetAwaiter().GetResult(); // The task is complete. This rethrows any unhandled failure.
                _isFinished = true;
                onStopped(end);
            }
        }
#pragma warning disable CA1031 // Top-level handler of the thread: any exception must stop the member and be reported.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            _isFinished = true;
            onFailed(failure);
        }
    }
}
