using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.Snapshots;

namespace Netcd.Server.Driver;

/// <summary>Runs the driver's iterations until the member stops.</summary>
/// <param name="driver">Does the work of an iteration.</param>
/// <param name="inbox">Where the driver thread waits between iterations.</param>
/// <param name="snapshots">May still be saving a snapshot at shutdown.</param>
/// <param name="onStopped">Called with the reason when the member stops.</param>
/// <param name="onFailed">Called with the exception when the member fails.</param>
internal sealed class DriverLoop(
    MemberDriver driver, DriverInbox inbox, Snapshotter snapshots, Action<MemberStopReason> onStopped, Action<Exception> onFailed)
    : IDriverLoop
{
    private MemberStopReason? _stopReason;
    private bool _isFinished;

    public RaftNode Node => driver.Node;

    public bool HasWork => !_isFinished && (_stopReason is null ? driver.HasWork : !snapshots.IsSaving);

    private bool IsRunning => !_isFinished && _stopReason is null;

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

    public void RunIteration()
    {
        try
        {
            _stopReason ??= driver.RunIteration();
            if (_stopReason is { } reason && !snapshots.IsSaving)
            {
                snapshots.Saving.GetAwaiter().GetResult(); // The task is complete. This rethrows any unhandled failure.
                driver.FinishStop();
                _isFinished = true;
                onStopped(reason);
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
