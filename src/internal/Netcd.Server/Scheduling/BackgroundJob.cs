using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;
using Netcd.Server.Logging;

namespace Netcd.Server.Scheduling;

/// <summary>What follows from an exception that a job does not handle. A cancellation is no failure.</summary>
internal enum JobFailure
{
    /// <summary>It is logged, once until a run succeeds, and the job may run again after its retry delay.</summary>
    IsLogged,

    /// <summary>It is logged, and <see cref="BackgroundJob.CanStart"/> throws it. On the driver thread, that stops the member.</summary>
    StopsMember,
}

/// <summary>Work that runs beside the driver, one run at a time. Thread-safe.</summary>
internal sealed class BackgroundJob(string name, JobFailure rule, TimeProvider time, ILogger logger)
{
    private const long Never = long.MinValue;

    private readonly Lock _gate = new();
    private volatile Task _run = Task.CompletedTask;
    private volatile ExceptionDispatchInfo? _failure;
    private long _delayedAt = Never;

    /// <summary>The pause after a failure or <see cref="RetryLater"/>.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The current or last run. It never fails.</summary>
    public Task Completion => _run;

    public bool IsRunning => !_run.IsCompleted;

    /// <summary>Returns whether the last run and any retry delay have ended.</summary>
    public bool CanStart()
    {
        if (IsRunning)
        {
            return false;
        }

        if (rule == JobFailure.StopsMember)
        {
            _failure?.Throw();
        }

        var delayedAt = Volatile.Read(ref _delayedAt);
        return delayedAt == Never || time.GetElapsedTime(delayedAt) >= RetryDelay;
    }

    /// <summary>Begins a run on this thread, unless one is in progress. Blocking work calls <see cref="IMemberThreads.Run"/>.</summary>
    public void Start(Func<Task> work) => _ = JoinAsync(work);

    /// <summary>Like <see cref="Start"/>, and waits for the run.</summary>
    public Task JoinAsync(Func<Task> work)
    {
        using var scope = _gate.EnterScope();
        if (!IsRunning)
        {
            _run = RunAsync(work);
        }

        return _run;
    }

    /// <summary>Begins the retry delay, as after a failure that the work has handled itself.</summary>
    public void RetryLater() => Volatile.Write(ref _delayedAt, time.GetTimestamp());

    private async Task RunAsync(Func<Task> work)
    {
        try
        {
            await work();
            if (rule == JobFailure.IsLogged)
            {
                _failure = null;
            }
        }
        catch (OperationCanceledException)
        {
            // The member stops.
        }
#pragma warning disable CA1031 // Top-level handler of all background work.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            RetryLater();
            if (_failure is null)
            {
                _failure = ExceptionDispatchInfo.Capture(failure);
                MemberLog.BackgroundTaskFailed(logger, name, failure);
            }
        }
    }
}
