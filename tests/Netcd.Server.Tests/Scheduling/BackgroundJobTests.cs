using Netcd.Server.Scheduling;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Scheduling;

public sealed class BackgroundJobTests
{
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly LineLogger _log = new();

    [Fact]
    public async Task Callers_share_the_run_in_progress_and_a_cancellation_is_no_failure()
    {
        var job = new BackgroundJob("sweep", JobFailure.StopsMember, _clock, _log);
        var work = new TaskCompletionSource();
        job.Start(() => work.Task);

        var joined = job.JoinAsync(FailAsync);
        Assert.False(job.CanStart());
        work.SetCanceled();
        await joined;

        Assert.True(job.CanStart());
        Assert.Empty(_log.Lines);
    }

    [Fact]
    public void A_failure_is_logged_once_by_name_and_delays_the_next_run()
    {
        var job = new BackgroundJob("sweep", JobFailure.IsLogged, _clock, _log);
        for (var run = 0; run < 2; run++)
        {
            job.Start(FailAsync);
            Assert.False(job.CanStart());
            _clock.Advance(job.RetryDelay);
            Assert.True(job.CanStart());
        }

        Assert.Contains("sweep", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void A_failure_that_stops_the_member_reaches_the_driver()
    {
        var job = new BackgroundJob("sweep", JobFailure.StopsMember, _clock, _log);

        job.Start(FailAsync);

        Assert.Throws<InvalidOperationException>(() => job.CanStart());
    }

    private static Task FailAsync() => throw new InvalidOperationException("a bug");
}
