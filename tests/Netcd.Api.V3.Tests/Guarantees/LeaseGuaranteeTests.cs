using Google.Protobuf;
using Netcd.Api.V3.Messages;

namespace Netcd.Api.V3.Tests.Guarantees;

public sealed class LeaseGuaranteeTests : GuaranteeTestBase
{
    private const int TicksPerSecond = 10;

    [Fact]
    public async Task A_lease_lives_for_its_TTL_and_then_ends_with_its_keys()
    {
        for (var round = 0; round < Steps(10); round++)
        {
            var request = Draw.Next<LeaseGrantRequest>();
            request.ID *= 10; // Those up to 4 exist.
            var lease = await RequireAsync<LeaseGrantResponse>(request);
            var key = Draw.NextKey();
            await RequireAsync<PutResponse>(new PutRequest { Key = key, Lease = lease.ID });
            for (var renewals = Random.Below(3); renewals > 0; renewals--)
            {
                await Cluster.TickAsync(Random.Below((int)lease.TTL * TicksPerSecond));
                var renewed = await SendAsync(Leader, new LeaseKeepAliveRequest { ID = lease.ID });
                Holds(guarantee: 19, renewed.As<LeaseKeepAliveResponse>().TTL == lease.TTL, $"{lease} gets {renewed}");
            }

            await Cluster.TickAsync(((int)lease.TTL * TicksPerSecond) - 1);
            Holds(guarantee: 19, lease.TTL >= request.TTL && await ObserveAsync(lease.ID, key) == (true, true, true), $"{lease} has ended");
            await Cluster.TickAsync(TicksPerSecond + 1);
            var after = await ObserveAsync(lease.ID, key);
            Holds(guarantee: after.HasTtl ? 20 : 21, after == default, $"{lease} has {after}");
        }
    }

    /// <summary>Commits stall, as on a slow disk, while a lease runs out and its client grants it anew.</summary>
    [Fact]
    public async Task A_lease_that_is_granted_anew_does_not_end_with_its_predecessor()
    {
        for (var id = 10; id < 10 + Steps(12); id++)
        {
            await RequireAsync<LeaseGrantResponse>(new LeaseGrantRequest { ID = id, TTL = 2 });
            Cluster.Network.ShouldDrop = static message => message.Type == Raft.Messages.MessageType.AppendResponse;
            await Cluster.TickAsync(Random.Below(5 * TicksPerSecond));
            var revoking = Random.OneIn(2) ? BeginAsync(Leader, new LeaseRevokeRequest { ID = id }) : Task.CompletedTask;
            var granting = BeginAsync(Leader, new LeaseGrantRequest { ID = id, TTL = 600 });
            await Cluster.TickAsync(Random.Below(5 * TicksPerSecond));
            Cluster.Network.ShouldDrop = static _ => false;

            var granted = await Cluster.TickUntilDoneAsync(granting);
            await revoking;
            await Cluster.TickAsync(TicksPerSecond);

            Holds(guarantee: 19, granted.Error is not null || (await ObserveAsync(id, Text("any"))).HasTtl, $"{granted} has ended");
        }
    }

    private async Task<(bool HasTtl, bool IsListed, bool HasKey)> ObserveAsync(long lease, ByteString key) => (
        (await RequireAsync<LeaseTimeToLiveResponse>(new LeaseTimeToLiveRequest { ID = lease, Keys = Random.OneIn(2) })).TTL != -1,
        (await RequireAsync<LeaseLeasesResponse>(new LeaseLeasesRequest())).Leases.Any(listed => listed.ID == lease),
        (await RequireAsync<RangeResponse>(new RangeRequest { Key = key })).Count > 0);
}
