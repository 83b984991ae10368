using Netcd.Server.Lifecycle;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Proposals;

/// <summary>Tracks whether a member is running and how it stops. Thread-safe.</summary>
internal sealed class MemberLifetime : IDisposable
{
    private readonly DriverInbox _inbox;
    private readonly IMemberThreads _threads;
    private readonly TaskCompletionSource<MemberStopReason> _completion;
    private readonly TaskCompletionSource _heldUp;
    private readonly CancellationTokenSource _stopping = new();

    /// <param name="inbox">The driver's work queue.</param>
    /// <param name="threads">The member's scheduler.</param>
    public MemberLifetime(DriverInbox inbox, IMemberThreads threads)
    {
        _inbox = inbox;
        _threads = threads;
        _completion = threads.CreateWaiter<MemberStopReason>();
        _heldUp = threads.CreateWaiter();
        Stopping = _stopping.Token;
    }

    /// <summary>Completes when the member has stopped. Faulted after a failure, with the reason for the operator.</summary>
    public Task<MemberStopReason> Completion => _completion.Task;

    /// <summary>Cancelled just before the completion, to stop the member's background work.</summary>
    public CancellationToken Stopping { get; }

    /// <summary>Completes once a repair or a failing disk delays the member.</summary>
    public Task HeldUp => _heldUp.Task;

    public void ReportHeldUp() => _heldUp.TrySetResult();

    /// <summary>Stops the member with a failure, whose message is for the operator.</summary>
    public void Fail(Exception reason) => _inbox.Post(() => throw reason);

    /// <summary>Completes when the driver has reached everything now in its inbox, or has stopped.</summary>
    public Task DrainInboxAsync()
    {
        var reached = _threads.CreateWaiter();
        _inbox.Post(reached.SetResult);
        return Task.WhenAny(reached.Task, Completion);
    }

    public void BeginStop() => _stopping.Cancel();

    public void Complete(MemberStopReason end) => _completion.SetResult(end);

    public void Complete(Exception failure) => _completion.SetException(failure);

    public void Dispose() => _stopping.Dispose();
}
