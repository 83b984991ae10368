using Netcd.Api.Errors;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;
using Netcd.Store.V2.Json;

namespace Netcd.Api.V2.Stats;

/// <summary>Serves <c>/v2/stats/self</c>, <c>/v2/stats/leader</c> and <c>/v2/stats/store</c>.</summary>
internal sealed class V2StatsEndpoint(Member member, TimeZoneInfo zone)
{
    public void HandleSelf(HttpExchange exchange)
    {
        if (RequireGet(exchange))
        {
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            SelfStatsJson.Write(exchange.Body, member.Statistics.Self, zone);
        }
    }

    public void HandleLeader(HttpExchange exchange)
    {
        if (!RequireGet(exchange))
        {
            return;
        }

        if (member.Statistics.Leader is not { } statistics)
        {
            JsonErrorResponse.Write(exchange, statusCode: 403, "not current leader");
            return;
        }

        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        LeaderStatsJson.Write(exchange.Body, statistics);
    }

    public void HandleStore(HttpExchange exchange)
    {
        if (RequireGet(exchange))
        {
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            V2ResponseJson.WriteStatistics(exchange.Body, member.V2Store.Statistics);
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
