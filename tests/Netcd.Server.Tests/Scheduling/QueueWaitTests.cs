using Netcd.Platform;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Admission;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.Tests.Running;
using Netcd.TestKit.Time;
using Netcd.Wire;

namespace Netcd.Server.Tests.Scheduling;

/// <summary>Holds the longest wait in the queues that others are built from, while work with priority keeps arriving.</summary>
public sealed class QueueWaitTests
{
    private const int HeavyCost = 100;
    private const int Endless = 100 * HeavyCost;

    [Theory]
    [InlineData(1, false)]
    [InlineData(8, false)]
    [InlineData(8, true)]
    public void A_costly_item_waits_until_each_other_client_was_served_as_much(int clients, bool areAlwaysNew)
    {
        const int Heavy = -1;
        var queue = new ClientQueue<int>();
        queue.Enqueue(Heavy, connection: 0, Heavy, HeavyCost);
        Enumerable.Range(0, clients).ToList().ForEach(Enqueue);

        var servedBefore = 0;
        for (; queue.TryDequeue(out var client) && client != Heavy && servedBefore < Endless; servedBefore++)
        {
            Enqueue(areAlwaysNew ? client + clients : client);
        }

        Assert.InRange(servedBefore, 1, clients * HeavyCost);

        void Enqueue(int client) => queue.Enqueue(client, connection: 0, client, cost: 1);
    }

    [Theory]
    [InlineData("another client")]
    [InlineData("heavy")]
    public void Calls_that_are_canceled_do_not_prolong_the_wait_for_a_worker(string lightClient)
    {
        const int CanceledPerCall = 3; // Most of the queue, so the pool removes them.
        var threads = new ManualThreads();
        var pool = new WorkerPool(threads, threadsMax: 1);
        var served = 0;
        var canceled = 0;
        int? servedBefore = null;
        StartLight();
        pool.Start(() => servedBefore = served, "heavy", connection: 0, HeavyCost, CancellationToken.None);

        threads.RunAll();

        Assert.InRange(Assert.NotNull(servedBefore), 1, HeavyCost);
        Assert.Equal(CanceledPerCall * served, canceled);

        void StartLight() => pool.Start(ServeLight, lightClient, connection: 1, cost: 1, CancellationToken.None);

        void ServeLight()
        {
            if (++served < Endless && servedBefore is null)
            {
                StartLight();
            }

            using var impatient = new CancellationTokenSource();
            for (var call = 0; call < CanceledPerCall; call++)
            {
                pool.Start(() => canceled++, lightClient, connection: 2, cost: 1, impatient.Token);
            }

            impatient.Cancel();
        }
    }

    [Fact]
    public async Task The_timeouts_of_those_ahead_in_a_budget_do_not_add_up()
    {
        var timeout = TimeSpan.FromSeconds(1);
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        var budget = new Budget(clock, MemberLoop.OfTest);
        var ahead = Enumerable.Range(0, 50).Select(_ => budget.WaitAsync(static () => false, timeout, CancellationToken.None)).ToList();
        var last = budget.WaitAsync(static () => true, timeout, CancellationToken.None);
        Assert.False(last.IsCompleted);

        clock.Advance(timeout);
        await MemberLoop.OfTest.WhenIdleAsync();

        Assert.True(last.IsCompleted);
        Assert.True(await last);
        Assert.DoesNotContain(true, await Task.WhenAll(ahead));
    }

    [Fact]
    public void A_delayed_proposal_is_taken_at_the_next_tick_however_many_heartbeats_pass_it()
    {
        var inbox = new DriverInbox();
        inbox.DelaySmallBatch(isOn: true);
        inbox.TryPropose(new Proposal(RequestId: 1, Data: default));
        for (var heartbeat = 0; heartbeat < Endless; heartbeat++)
        {
            inbox.TryReceive(new Message { Type = MessageType.Heartbeat, From = new MemberId(1), To = new MemberId(2), Term = 1 });
        }

        Assert.NotEmpty(inbox.TakeUrgent(withTick: false).Messages);
        Assert.False(inbox.HasAny(withProposals: true));
        inbox.Tick();

        Assert.True(inbox.HasAny(withProposals: true));
        Assert.Single(inbox.TakeAll(withProposals: true).Proposals.Commands);
    }

    [Fact]
    public void No_short_work_waits_behind_bcrypt()
    {
        using var handler = RunQueue.Enter();

        Assert.Throws<InvariantViolatedException>(static () => PasswordHash.Create("secret"u8));
        Assert.Throws<InvariantViolatedException>(static () => PasswordHash.Verify("secret"u8, PasswordHash.CreateDummy()));
    }
}
