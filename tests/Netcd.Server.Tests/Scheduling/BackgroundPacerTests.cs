using Netcd.Disk.Backend;
using Netcd.Raft.Log;
using Netcd.Server.Snapshots;
using Netcd.Server.Storage;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Scheduling;

/// <summary>The pacer beside a modelled disk, whose sync takes longer the larger the step is.</summary>
public sealed class BackgroundPacerTests
{
    private const long MiB = 1 << 20;

    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);
    private readonly BackgroundPacer _pacer;

    public BackgroundPacerTests() =>
        _pacer = new BackgroundPacer(TimeSpan.FromMilliseconds(100), _clock) { StreamWaitMax = Timeout.InfiniteTimeSpan };

    [Theory]
    [InlineData(10, 1)]
    [InlineData(10, 30)] // Each step outlasts many ticks.
    [InlineData(100, 1)]
    [InlineData(500, 1)]
    [InlineData(5000, 1)]
    public void A_job_keeps_the_lowest_rate_whatever_the_heartbeat_and_the_stalls(int tickMs, int ticksPerStep)
    {
        var pacer = new BackgroundPacer(TimeSpan.FromMilliseconds(tickMs), _clock);
        long? startedAt = null;
        for (var step = 0; step < 200; step++)
        {
            var bytes = pacer.BeginStep(startedAt);
            startedAt = _clock.GetTimestamp();
            for (var tick = 0; tick < ticksPerStep; tick++)
            {
                if (step % 5 == 0 && tick == 0)
                {
                    pacer.OnSyncStarted();
                }

                _clock.Advance(TimeSpan.FromMilliseconds(tickMs));
                pacer.Tick();
            }

            pacer.OnSyncEnded();
            Assert.InRange(bytes * 1000.0 / tickMs / ticksPerStep, 7.99 * MiB, double.MaxValue);
        }
    }

    [Fact]
    public void A_fast_disk_gets_full_steps_from_the_start()
    {
        Write(ticks: 50, syncMs: 0.5);

        Assert.All(Work(ticks: 50, static _ => 10), static step => Assert.Equal(BackgroundPacer.FullStepBytes, step));
    }

    [Fact]
    public void A_disk_that_is_slow_anyway_gets_full_steps_within_a_second()
    {
        Write(ticks: 50, syncMs: 40);

        Assert.Equal(BackgroundPacer.FullStepBytes, Work(ticks: 10, static _ => 60)[^1]);
    }

    [Fact]
    public void A_job_with_small_steps_does_not_let_the_next_begin_with_large_ones()
    {
        Write(ticks: 50, syncMs: 3);

        for (var tick = 0; tick < 50; tick++)
        {
            _pacer.BeginStep(behindSince: null, bytesMax: MiB);
            Write(ticks: 1, syncMs: 3);
        }

        Assert.Equal(2 * _pacer.StepBytesMin, _pacer.BeginStep(behindSince: null));
    }

    [Fact]
    public void Steps_stay_near_what_the_disk_has_room_for()
    {
        Write(ticks: 50, syncMs: 3);

        var steps = Work(ticks: 300, SyncMs)[10..];

        Assert.InRange(steps.Average(), 2.8 * MiB, 4.8 * MiB);
        Assert.InRange(steps.Max(SyncMs), 0, 25);

        static double SyncMs(long step) => 3 + (Math.Max(step - (4 * MiB), 0) * 25.0 / MiB); // It serves 4 MiB in a tick.
    }

    [Fact]
    public void Work_goes_on_when_the_disk_turns_slow_for_another_reason_and_regains_its_speed()
    {
        Write(ticks: 50, syncMs: 3);

        var steps = Work(ticks: 100, static _ => 200);

        Assert.Equal((_pacer.StepBytesMin, BackgroundPacer.FullStepBytes), (steps.Min(), steps[^1]));
    }

    [Theory]
    [InlineData(4, 2)]
    [InlineData(60, 16)] // The followers are far away.
    public void Steps_halve_while_commits_are_slower_than_usual_although_syncs_are_fast(int usualMs, int stepMiB)
    {
        for (var tick = 0; tick < 50; tick++)
        {
            _pacer.OnCommitted(TimeSpan.FromMilliseconds(usualMs));
            Write(ticks: 1, syncMs: 0.5);
        }

        var steps = Work(ticks: 4, _ =>
        {
            _pacer.OnCommitted(TimeSpan.FromMilliseconds(60));
            return 0.5;
        });

        Assert.Equal(stepMiB * MiB, steps[^1]);
    }

    [Fact]
    public void A_catch_up_gets_a_step_in_each_tick_beyond_what_was_committed()
    {
        Write(ticks: 50, syncMs: 3);
        var budget = new CatchUpBudget(_pacer);
        Entry[] read = [new() { Id = default, Type = EntryType.Normal, Data = new byte[_pacer.StepBytesMin] }];
        foreach (var committed in new ulong[] { 0, 20, 0 })
        {
            budget.Tick(committed);
            var reads = 0UL;
            for (; reads < 100 && budget.TryBeginRead(); reads++)
            {
                budget.Charge(read);
            }

            Assert.Equal(committed + 1, reads);
        }
    }

    [Fact]
    public void A_member_that_turns_idle_gets_full_steps()
    {
        Write(ticks: 50, syncMs: 3);
        Assert.InRange(Work(ticks: 2, static _ => 200)[^1], 0, MiB);

        for (var tick = 0; tick < 10; tick++)
        {
            _pacer.BeginStep(behindSince: null);
            _pacer.Tick();
        }

        Assert.Equal(BackgroundPacer.FullStepBytes, _pacer.BeginStep(behindSince: null));
    }

    [Fact]
    public async Task A_stream_reads_one_step_in_a_tick_until_it_is_urgent()
    {
        Write(ticks: 50, syncMs: 3);
        var value = new byte[_pacer.BeginStep(behindSince: null)];
        var (count, isUrgent) = (0, false);
        var source = new BucketSource("key", visit => Enumerable.Range(0, 100).ToList().ForEach(_ => visit([], value)));
        var paced = _pacer.Pace([source], () => Volatile.Read(ref isUrgent))[0];
        var reading = Task.Factory.StartNew(
            () => paced.Read((_, _) => Interlocked.Increment(ref count)),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        await Poll.UntilAsync("the first step", () => Volatile.Read(ref count) == 1);
        Write(ticks: 1, syncMs: 3);
        await Poll.UntilAsync("a step of twice the size", () => Volatile.Read(ref count) == 3);

        Volatile.Write(ref isUrgent, true);
        Write(ticks: 1, syncMs: 3);
        await reading;
        Assert.Equal(100, count);
    }

    private void Write(int ticks, double syncMs)
    {
        for (var tick = 0; tick < ticks; tick++)
        {
            _pacer.OnSyncStarted();
            _clock.Advance(TimeSpan.FromMilliseconds(syncMs));
            _pacer.OnSyncEnded();
            _pacer.Tick();
        }
    }

    private List<long> Work(int ticks, Func<long, double> syncMsOf)
    {
        List<long> steps = [];
        while (steps.Count < ticks)
        {
            steps.Add(_pacer.BeginStep(behindSince: null));
            Write(ticks: 1, syncMsOf(steps[^1]));
        }

        return steps;
    }
}
