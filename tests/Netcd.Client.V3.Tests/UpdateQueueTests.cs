using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Updates;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Client.V3.Tests;

public sealed class UpdateQueueTests
{
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);

    private UpdateQueue Queue => field ??= new(_clock);

    [Fact]
    public async Task A_canceled_update_leaves_at_once_and_the_others_keep_their_order()
    {
        using var cancel = new CancellationTokenSource();
        var first = await ClaimAsync(["a"]);
        var (canceled, third, fourth) = (ClaimAsync(["a"], cancel.Token), ClaimAsync(["a"]), ClaimAsync(["a"]));
        (await ClaimAsync(["other"])).Dispose();

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        Assert.False(third.IsCompleted);
        first.Dispose();
        Assert.True((await third).Covers(["a"]));
        Assert.False(fourth.IsCompleted);
        (await third).Dispose();
        (await fourth).Dispose();
        Assert.Equal((0, 0), (Queue.KeyCount, _clock.ListDueTimes().Length));
    }

    [Fact]
    public async Task A_canceled_last_update_frees_its_key()
    {
        var first = await ClaimAsync(["a"]);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => ClaimAsync(["a"], new CancellationToken(canceled: true)));

        first.Dispose();

        await Poll.UntilAsync("the key is freed", () => Queue.KeyCount == 0);
    }

    [Fact]
    public async Task A_stalled_turn_releases_all_behind_it_at_once()
    {
        using var first = await ClaimAsync(["a"]);
        var waiting = Task.WhenAll(Enumerable.Range(0, 5).Select(_ => ClaimAsync(["a"])));
        _clock.Advance(UpdateQueue.StallLimit * 0.9);
        first.Renew();
        _clock.Advance(UpdateQueue.StallLimit * 0.9);
        Assert.True(first.Covers(["a"]));

        _clock.Advance(UpdateQueue.StallLimit * 0.1);

        Assert.All([first, .. await waiting], turn => Assert.False(turn.Covers(["a"])));
        Assert.Equal(0, Queue.KeyCount);
    }

    [Fact]
    public async Task Updates_that_name_keys_in_opposite_orders_do_not_deadlock()
    {
        var first = await ClaimAsync(["a"]);
        var (second, third) = (ClaimAsync(["a", "b"]), ClaimAsync(["b", "a"]));

        first.Dispose();
        (await second).Dispose();

        Assert.True((await third).Covers(["a", "b"]));
    }

    private Task<UpdateQueue.Turn> ClaimAsync(V3Bytes[] keys, CancellationToken cancellationToken = default) =>
        Queue.WaitAsync(keys, claimed: keys, cancellationToken).WaitAsync(Poll.Deadline, CancellationToken.None);
}
