using Netcd.Server.Driver;
using Netcd.Server.Time;
using Netcd.Store.V2.Events;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests;

/// <summary>An administrator steps the machine's clock. Keys must still live for their TTL.</summary>
public class ClockStepTests
{
    private const long SecondNs = 1_000_000_000;

    [Theory]
    [InlineData(60, 61, 60)]
    [InlineData(-60, -59, -60)]
    [InlineData(60, 1, 0)] // Each boot has the wrong time again.
    [InlineData(-60, 1, 0)]
    public void A_start_applies_a_saved_offset_only_if_the_system_clock_still_has_it(int savedMinutes, int nowMinutes, int expected) =>
        Assert.Equal(
            TimeSpan.FromMinutes(expected),
            ClockOffsetKeeper.ChooseAtStart((TimeSpan.FromMinutes(savedMinutes), 0), DateTimeOffset.UnixEpoch.AddMinutes(nowMinutes)));

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public async Task A_step_of_an_hour_expires_a_key_of_ten_seconds_neither_early_nor_late(int hours)
    {
        await using var running = await RunningMember.StartAsync();
        await PutAsync(running, "/k", ttlSeconds: 10);
        var expiry = running.NextEventAsync("/k");

        running.Clock.StepWallClock(TimeSpan.FromHours(hours));
        await AdvanceAsync(running, seconds: 9.8);
        Assert.Equal("x", running.Read("/k"));
        Assert.False(expiry.IsCompleted);
        await AdvanceAsync(running, seconds: 1);

        Assert.Equal(StoreAction.Expire, (await expiry).Action);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public async Task A_key_set_after_a_step_lives_for_its_TTL(int hours)
    {
        await using var running = await RunningMember.StartAsync();
        running.Clock.StepWallClock(TimeSpan.FromHours(hours));
        await AdvanceAsync(running, seconds: 2);
        await PutAsync(running, "/k", ttlSeconds: 5);
        var expiry = running.NextEventAsync("/k");

        await AdvanceAsync(running, seconds: 4.9);
        Assert.Equal("x", running.Read("/k"));
        await AdvanceAsync(running, seconds: 1);

        Assert.Equal(StoreAction.Expire, (await expiry).Action);
    }

    [Fact]
    public async Task Steps_back_and_forth_stop_nothing_and_expire_nothing_early()
    {
        const int Seed = 20261120;
        var random = new Random(Seed);
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(disk, snapshotCount: 20);
        await PutAsync(running, "/long", ttlSeconds: 7200);
        for (var round = 0; round < 60; round++)
        {
            await PutAsync(running, $"/short/{round}", ttlSeconds: 3);
            var expiry = running.NextEventAsync($"/short/{round}");
            running.Clock.StepWallClock(TimeSpan.FromHours(random.Next(-1, 2)));

            await AdvanceAsync(running, seconds: 2.9);
            Assert.True(running.Read($"/short/{round}") == "x", $"Seed {Seed}: /short/{round} went early.");
            await AdvanceAsync(running, seconds: 1);

            Assert.Equal(StoreAction.Expire, (await expiry).Action);
            Assert.True(await running.Member.IsHealthyAsync(TimeSpan.FromSeconds(10), CancellationToken.None));
        }

        Assert.Equal("x", running.Read("/long"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public async Task A_single_member_without_TTLs_takes_the_new_time(int hours)
    {
        await using var running = await RunningMember.StartAsync();

        running.Clock.StepWallClock(TimeSpan.FromHours(hours));
        await running.Member.DrainInboxAsync();
        running.Clock.Advance(running.Options.HeartbeatInterval);
        await running.Member.DrainInboxAsync();

        Assert.Equal(running.Clock.GetUtcNow(), running.Member.Clock.GetUtcNow());
    }

    private static Task<StoreEvent> PutAsync(RunningMember running, string key, int ttlSeconds) =>
        running.ExecuteAsync(RunningMember.Put(key, "x") with
        {
            ExpirationNs = running.Member.Clock.BeginTtl().ToUnixNs() + (ttlSeconds * SecondNs),
        });

    /// <summary>Advances time tick by tick, and lets the driver process each tick before the next.</summary>
    private static async Task AdvanceAsync(RunningMember running, double seconds)
    {
        for (var left = TimeSpan.FromSeconds(seconds); left > TimeSpan.Zero; left -= running.Options.HeartbeatInterval)
        {
            running.Clock.Advance(running.Options.HeartbeatInterval < left ? running.Options.HeartbeatInterval : left);
            await running.Member.Proposals.ProposeAsync(RunningMember.Put("/turn", "x"), CancellationToken.None);
        }
    }
}
