using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.Snapshots;
using Netcd.Server.Storage;

namespace Netcd.Server.Driver;

/// <summary>Runs the driver's iterations, and then the steps of a stop.</summary>
/// <param name="driver">Does the work of an iteration.</param>
/// <param name="inbox">Signals new work and ticks.</param>
/// <param name="wal">The disk jobs.</param>
/// <param name="housekeeping">May still be saving a snapshot at shutdown.</param>
/// <param name="onStopped">Called with the reason when the member stops.</param>
/// <param name="onFailed">Called with the exception when the member fails.</param>
internal sealed class DriverLoop(
    MemberDriver driver,
    DriverInbox inbox,
    WalQueue wal,
    Housekeeping housekeeping,
    Action<MemberStopReason> onStopped,
    Action<Exception> onFailed) : IDriverLoop
{
    private volatile Phase _phase;
    private MemberStopReason _stopReason;
    private Exception? _failure;

    private enum Phase
    {
        Running,

        /// <summary>It takes no more input, and applies what its last writes commit.</summary>
        Flushing,

        /// <summary>It waits for the last commit to <c>db</c>, and for a snapshot.</summary>
        Saving,

        /// <summary>It waits for the disk jobs to return, so that a restart meets no thread that still writes.</summary>
        Failing,

        Finished,
    }

    public RaftNode Node => driver.Node;

    public IJob WalWrite => wal.WriteJob;

    public IJob WalSync => wal.SyncJob;

    public bool IsFinished => _phase == Phase.Finished;

    public bool IsDue => _phase switch
    {
        Phase.Running => driver.HasWork,
        Phase.Flushing => wal.HasProgress || wal.IsIdle,
        Phase.Saving => !housekeeping.IsSaving,
        Phase.Failing => !wal.IsBusy,
        _ => false,
    };

    public void OnWork(Action wake) => inbox.OnWork = wake;

    public ITimer TickByTimer(TimeSpan interval, TimeProvider time) => time.CreateTimer(_ => inbox.Tick(), state: null, interval, interval);

    public void TickByPolling(TimeSpan interval) => inbox.TickEvery(interval);

    public int PollTick() => inbox.PollTick();

    public void Run()
    {
        if (_failure is { } reason)
        {
            _phase = Phase.Finished;
            onFailed(reason);
            return;
        }

        RunOrFail(static loop => loop.RunPhase());
    }

    public void RunIfShort() => RunOrFail(static loop => loop.RunPhaseIfShort());

    public void Complete()
    {
    }

    private void RunOrFail(Action<DriverLoop> run)
    {
        try
        {
            run(this);
        }
#pragma warning disable CA1031 // Top-level handler of the job: any exception must stop the member and be reported.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            _failure = failure;
            _phase = Phase.Failing;
            wal.Close();
        }
    }

    private void RunPhaseIfShort()
    {
        if (_phase == Phase.Running)
        {
            driver.RunIterationIfShort();
        }
    }

    private void RunPhase()
    {
        if (_phase == Phase.Running)
        {
            if (driver.RunIteration() is { } reason)
            {
                _stopReason = reason;
                _phase = Phase.Flushing;
                wal.BeginStop();
            }

            return;
        }

        driver.HandleDiskProgress(); // This rethrows a failure of the disk.
        if (_phase == Phase.Saving)
        {
            housekeeping.Saving.GetAwaiter().GetResult(); // The task is complete. This rethrows any unhandled failure.
            onStopped(_stopReason);
            _phase = Phase.Finished;
        }
        else if (wal.IsIdle)
        {
            _phase = Phase.Saving;
            housekeeping.CommitAtStop();
            housekeeping.Saving.ContinueWith(
                _ => inbox.Wake(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        }
    }
}
