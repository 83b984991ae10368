using System.Text;
using System.Text.Json;
using Netcd.Api.Metrics;
using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Agent;

/// <summary>The agent's port: <c>/health</c> says whether the backup is current, and <c>/livez</c> only that the process runs.</summary>
internal sealed class AgentApi(BackupAgent agent, MetricsEndpoint metrics) : IHttpHandler
{
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        switch (Encoding.ASCII.GetString(exchange.Path))
        {
            case "/health" or "/livez" or "/metrics" when exchange.Method is not (RequestMethod.Get or RequestMethod.Head):
                TextPage.MethodNotAllowed(exchange, "GET, HEAD"u8);
                break;
            case "/health":
                WriteHealth(exchange, agent.Status.Problem);
                break;
            case "/livez":
                TextPage.Write(exchange, statusCode: 200, "ok"u8);
                break;
            case "/metrics":
                metrics.Handle(exchange);
                break;
            default:
                TextPage.NotFound(exchange);
                break;
        }

        return ValueTask.CompletedTask;
    }

    private static void WriteHealth(HttpExchange exchange, string? problem)
    {
        exchange.StatusCode = problem is null ? 200 : 503;
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        using var json = new Utf8JsonWriter(exchange.Body);
        json.WriteStartObject();
        json.WriteString("health", problem is null ? "true" : "false");
        json.WriteString("reason", problem ?? "");
        json.WriteEndObject();
    }
}
