using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Clusters;

namespace Netcd.EndToEnd.Tests.Chaos.Load.V3;

/// <summary>Sends oddly encoded writes and role changes to random members. The final hashes show whether all applied them alike.</summary>
internal sealed class OddChaosClient(ProcessCluster cluster, ChaosLogin root, int seed)
{
    private const int Unauthenticated = 16;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    /// <summary>How many requests succeeded.</summary>
    public int AcceptedCount { get; private set; }

    public async Task RunAsync(CancellationToken stop)
    {
        using var client = new OddClient(new Random(seed), cluster.Members[0].Options.ClientTls);
        using var connections = new ClientConnections(cluster, new Random(seed));
        using var pace = new PeriodicTimer(Interval);
        for (var count = 1; !stop.IsCancellationRequested; count++)
        {
            var member = connections.Choose();
            using var timeout = new CancellationTokenSource(RequestTimeout);
            try
            {
                var status = await (root.Token is not null && count % 10 == 0
                    ? client.ChangeRoleAsync(member.Options.ClientUrl, root.Token, timeout.Token)
                    : client.WriteAsync(member.Options.ClientUrl, root.Token, timeout.Token));
                AcceptedCount += status == 0 ? 1 : 0;
                if (status == Unauthenticated || root.Token is null)
                {
                    await root.TryLogInAsync(connections, member);
                }
            }
            catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
            {
                // The member is down or cut off.
            }

            await pace.WaitForNextTickAsync(CancellationToken.None);
        }
    }
}
