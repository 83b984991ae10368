using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Simulation.Checks.V3;

namespace Netcd.Simulation.Clients.V3;

/// <summary>Asks every member about a lease as soon as its revocation is acknowledged, in every way that could call it alive.</summary>
internal static class RevokedLeaseProbe
{
    public static void AskAllMembers(Simulation simulation, long lease)
    {
        foreach (var host in simulation.Hosts)
        {
            if (host is { Member: { } member, Process: { } process })
            {
                var calls = new InProcessV3Api(member, AuthModel.Root);
                process.Spawn(() => Task.WhenAll(
                    CheckAsync(lease, "LeaseKeepAlive", IsRenewedAsync(calls, lease)),
                    CheckAsync(lease, "LeaseTimeToLive", HasTimeLeftAsync(calls, lease)),
                    CheckAsync(lease, "LeaseLeases", IsListedAsync(calls, lease))));
            }
        }
    }

    private static async Task CheckAsync(long lease, string method, Task<bool> isAlive)
    {
        try
        {
            LeaseChecks.OnResponseAfterRevocation(lease, method, await isAlive);
        }
        catch (RpcException failed) when (TransientErrors.Contain(failed))
        {
            // A failure says nothing about the lease.
        }
    }

    private static async Task<bool> IsRenewedAsync(InProcessV3Api calls, long lease) =>
        (await calls.CallAsync<LeaseKeepAliveResponse>(new LeaseKeepAliveRequest { ID = lease }, CancellationToken.None)).TTL > 0;

    private static async Task<bool> HasTimeLeftAsync(InProcessV3Api calls, long lease) =>
        (await calls.TimeToLiveAsync(new LeaseTimeToLiveRequest { ID = lease }, CancellationToken.None)).TTL >= 0;

    private static async Task<bool> IsListedAsync(InProcessV3Api calls, long lease) =>
        (await calls.CallAsync<LeaseLeasesResponse>(new LeaseLeasesRequest(), CancellationToken.None)).Leases.Any(l => l.ID == lease);
}
