using Netcd.Api.V3.Messages;
using Netcd.Server.Options;
using Netcd.Server.V3.Leases;
using Netcd.Simulation.Network;

namespace Netcd.Api.V3.Tests.Concurrency;

/// <summary>Waiters with a lease of one second, which a short election timeout allows.</summary>
public sealed class ShortLeaseLockTests : ContenderTestBase
{
    private const long Lease = 9;

    [Theory]
    [InlineData(true, 10)]
    [InlineData(false, 40)]
    public async Task A_waiter_that_renews_its_lease_gets_the_lock(bool leaderReportsMilliseconds, int ticksMax)
    {
        if (!leaderReportsMilliseconds)
        {
            Cluster.Network.ServeLeaseRequest = async (_, request) => await SimulatedInquiry.ReadTimeToLiveAsync(Leader, request) is { } ttl
                ? LeaseMessages.WriteTtlResponse(Lease, LeaseMessages.ReadTtlResponse(ttl) with { MillisecondsLeft = null }).ToArray()
                : null;
        }

        var waiting = await ReleaseToWaiterAsync(ticksBefore: 1);
        for (var tick = 0; tick < ticksMax && !waiting.IsCompleted; tick++)
        {
            await Leader.V3.LeaseTimes.RenewAsync(Lease, CancellationToken.None);
            await Cluster.TickAsync(count: 1);
        }

        Assert.Equal(Text("n/9"), (await waiting).Key);
    }

    [Fact]
    public async Task A_waiter_that_has_stopped_renewing_does_not()
    {
        var waiting = await ReleaseToWaiterAsync(ticksBefore: 6);

        Assert.Equal("Unknown mutex: session is expired", await Cluster.TickUntilDoneAsync(ErrorOfAsync(waiting)));
    }

    private protected override MemberOptions Adapt(MemberOptions options) =>
        options with { HeartbeatInterval = TimeSpan.FromMilliseconds(100), ElectionTimeout = TimeSpan.FromMilliseconds(500) };

    private async Task<Task<LockResponse>> ReleaseToWaiterAsync(int ticksBefore)
    {
        await CallAsync<LockResponse>(Leader, new LockRequest { Name = Text("n"), Lease = 1 });
        Assert.Equal(1, (await CallAsync<LeaseGrantResponse>(Leader, new LeaseGrantRequest { ID = Lease, TTL = 1 })).TTL);
        var waiting = CallAsync<LockResponse>(Follower, new LockRequest { Name = Text("n"), Lease = Lease });
        await KeysAsync(Follower);
        await Cluster.TickAsync(ticksBefore);
        await AtLeaderAsync(new UnlockRequest { Key = Text("n/1") });
        return waiting;
    }
}
