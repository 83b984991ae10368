using Netcd.Platform;

namespace Netcd.Http.Tests;

public sealed class RunQueueTests
{
    [Fact]
    public Task Items_run_at_the_end_of_the_outer_scope_and_sends_after_them() => SliceClock.RunAsync(static _ =>
    {
        List<object?> ran = [];
        using (RunQueue.Enter())
        {
            Assert.True(RunQueue.TryPostLast(() => ran.Add("send")));
            using (RunQueue.Enter())
            {
                RunQueue.Post(_ => RunQueue.Post(ran.Add, "second"), state: null);
                RunQueue.Post(ran.Add, "first");
            }

            Assert.Empty(ran);
        }

        Assert.Equal(["first", "second", "send"], ran);
        Assert.False(RunQueue.TryPostLast(ran.Clear));
    });

    [Fact]
    public Task A_thread_that_is_busy_without_a_break_leaves_its_items_to_the_pool_until_it_has_rested() => SliceClock.RunAsync(clock =>
    {
        Assert.False(RunsOnPoolAfter(slices: 0.6));
        Assert.True(RunsOnPoolAfter(slices: 0.6));
        clock.Advance(slices: RunQueue.BusySlices - 1);
        Assert.True(RunsOnPoolAfter(slices: 0));
        clock.Advance(slices: 1);
        Assert.False(RunsOnPoolAfter(slices: 0.6));

        bool RunsOnPoolAfter(double slices)
        {
            using var ran = new ManualResetEventSlim();
            var (isOnPool, hasSent) = (false, false);
            using (RunQueue.Enter())
            {
                RunQueue.TryPostLast(() => hasSent = true);
                RunQueue.Post(Run, state: null);
                clock.Advance(slices);
            }

            Assert.True(hasSent);
            ran.Wait();
            return isOnPool;

            void Run(object? state)
            {
                isOnPool = Thread.CurrentThread.IsThreadPoolThread;
                ran.Set();
            }
        }
    });

    [Fact]
    public Task A_crowd_waits_outside_the_pool_and_behind_calls_that_have_begun() => SliceClock.RunAsync(static _ =>
    {
        const int Inputs = 100_000;
        var (pool, ran) = (new Queue<IThreadPoolWorkItem>(), new List<object?>());
        var shared = new SharedRunQueue(pool.Enqueue, workersMax: 2);
        for (var i = 0; i < Inputs; i++)
        {
            shared.Add(new RunItem(ran.Add, i), RunLane.Input);
        }

        shared.Add(new RunItem(ran.Add, -1), RunLane.Begun);
        Assert.True(shared.IsBacklogged);
        Assert.Equal(2, pool.Count);

        pool.Dequeue().Execute(); // Short rounds share one turn of the pool.
        Assert.Equal(((SharedRunQueue.CycleRounds - 1) * SharedRunQueue.RoundItems) + 1, ran.Count);
        while (pool.TryDequeue(out var round))
        {
            round.Execute();
        }

        Assert.Equal(Enumerable.Range(start: -1, Inputs + 1), ran.Cast<int>());
        Assert.False(shared.IsBacklogged);
    });

    [Theory]
    [InlineData(nameof(RunLane.Begun))]
    [InlineData(nameof(RunLane.Input))]
    [InlineData(nameof(RunLane.Events))]
    [InlineData(nameof(RunLane.Responses))]
    public Task No_lane_waits_for_more_than_one_cycle_of_slices_however_long_the_others_are(string name) => SliceClock.RunAsync(clock =>
    {
        var lane = Enum.Parse<RunLane>(name);
        var pool = new Queue<IThreadPoolWorkItem>();
        var shared = new SharedRunQueue(pool.Enqueue, workersMax: 2);
        foreach (var other in Enum.GetValues<RunLane>().Except([lane]).SelectMany(static other => Enumerable.Repeat(other, 10_000)))
        {
            shared.Add(new RunItem(_ => clock.Advance(slices: 0.6), State: null), other);
        }

        for (var i = 0; i < 20; i++)
        {
            var (addedAt, ranAt) = (clock.GetTimestamp(), (long?)null);
            shared.Add(new RunItem(_ => ranAt = clock.GetTimestamp(), State: null), lane);
            while (ranAt is null)
            {
                pool.Dequeue().Execute();
            }

            // A round ends with the item that passes its slice.
            Assert.InRange(ranAt.Value - addedAt, 0, (SharedRunQueue.CycleRounds - 1) * RunQueue.SliceTicks * 6 / 5);
        }
    });

    [Fact]
    public Task Pinned_work_stays_on_a_thread_whose_slice_is_over() => SliceClock.RunAsync(static clock =>
    {
        List<object?> ran = [];
        using (RunQueue.Enter())
        {
            RunQueue.TryPostLast(() => ran.Add("send"));
            RunQueue.PostPinned(ran.Add, "frame");
            clock.Advance(slices: 2);
        }

        Assert.Equal(["frame", "send"], ran);
    });

    [Fact]
    public Task A_large_batch_does_not_wait_for_the_end_of_the_scope() => SliceClock.RunAsync(static _ =>
    {
        using var left = new CountdownEvent(RunQueue.BatchMax);
        using var scope = RunQueue.Enter();
        for (var i = 0; i < RunQueue.BatchMax; i++)
        {
            RunQueue.Post(_ => left.Signal(), state: null);
        }

        Assert.False(RunQueue.HasWork);
        left.Wait();
    });
}
