using System.Buffers;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;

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

        ReadOnlyMemory<byte> status = await member.FetchLeaderStatusAsync(exchange.Aborted);
        if (!status.Span.EndsWith("}\n"u8))
        {
            var own = new ArrayBufferWriter<byte>();
            ClusterStatusJson.Write(own, await member.ReadStatusAsync());
            status = own.WrittenMemory;
        }

        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        ClusterStatusJson.WriteWithSelf(exchange.Body, status.Span, member);
    }

    /// <summary>Serves a peer with this member's own status.</summary>
    public async ValueTask HandlePeerAsync(HttpExchange exchange)
    {
        if (RequireGet(exchange))
        {
            var status = await member.ReadStatusAsync();
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            ClusterStatusJson.Write(exchange.Body, status);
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
