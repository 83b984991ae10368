using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;

namespace Netcd.Api.Peers;

/// <summary>Serves <c>/downgrade/enabled</c>, which a joining etcd 3.5 or later queries.</summary>
internal sealed class DowngradeStatusEndpoint(Member member, ClusterIdHeader clusterId)
{
    public static ReadOnlySpan<byte> Path => "/downgrade/enabled"u8;

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
            return;
        }

        clusterId.AddTo(exchange);
        if (await member.Proposals.ConfirmLeadershipAsync(exchange.Aborted) is { } failed)
        {
            TextPage.Write(exchange, statusCode: 500, Encoding.UTF8.GetBytes($"failed linearized read: {failed.Cause}"));
            return;
        }

        exchange.AddHeader("Content-Type"u8, "text/plain"u8);
        exchange.Write(member.Cluster.IsDowngrading ? "true"u8 : "false"u8);
    }
}
