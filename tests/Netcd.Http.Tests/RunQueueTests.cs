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
        var shared = new SharedRunQueue(pool.Enqueue);
        for (var i = 0; i < Inputs; i++)
        {
            shared.Add(new RunItem(ran.Add, i), isInput: true);
        }

        shared.Add(new RunItem(ran.Add, -1), isInput: false);
        Assert.True(shared.IsBacklogged);
        Assert.InRange(pool.Count, 1, Environment.ProcessorCount + 1);

        pool.Dequeue().Execute();
        Assert.Equal(SharedRunQueue.RoundItems + 1, ran.Count);
        while (pool.TryDequeue(out var round))
        {
            round.Execute();
        }

        Assert.Equal(Enumerable.Range(start: -1, Inputs + 1), ran.Cast<int>());
        Assert.False(shared.IsBacklogged);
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
