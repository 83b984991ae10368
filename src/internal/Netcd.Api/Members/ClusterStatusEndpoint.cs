using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;
using Netcd.Server.Cluster;

namespace Netcd.Api.Members;

/// <summary>
/// Serves <c>/netcd/members</c>: the voters, each member's replication progress, and how many more failures the cluster tolerates.
/// </summary>
/// <remarks>A netcd extension; etcd returns 404.</remarks>
internal sealed class ClusterStatusEndpoint(Member member)
{
    public static ReadOnlySpan<byte> Path => "/netcd/members"u8;

    /// <summary>Serves a client with the leader's status, which is the most complete. Falls back to this member's own.</summary>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (!RequireGet(exchange))
        {
            return;
        }

        var status = await member.FetchLeaderStatusAsync(exchange.Aborted) ?? await member.ReadStatusAsync();
        var isDamaged = member.IsDamaged;
        var self = new OwnStatus(member.Id.ToString(), member.Build.Version, member.Build.Commit)
        {
            V3Auth = member.V3.IsAuthEnabled,
            SlowDisk = member.HasSlowDisk,
            Damaged = isDamaged,
            Repaired = !isDamaged && member.Repair.RecentCount > 0,
            Settings = member.Settings.Values,
            ServesV3 = member.V3.IsServed,
        };
        JsonPage.Write(exchange, status with { Self = self }, ClusterStatusJson.Default.ClusterStatus);
    }

    /// <summary>Serves a peer with this member's own status.</summary>
    public async ValueTask HandlePeerAsync(HttpExchange exchange)
    {
        if (RequireGet(exchange))
        {
            JsonPage.Write(exchange, await member.ReadStatusAsync(), ClusterStatusJson.Default.ClusterStatus);
        }
    }

    private static bool RequireGet(HttpExchange exchange)
    {
        if (exchange.Method == RequestMethod.Get)
        {
            return true;
        }

        TextPage.MethodNotAllowed(exchange, "GET"u8);
        return false;
    }
}
