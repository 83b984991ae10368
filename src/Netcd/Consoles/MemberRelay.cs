using System.Text;
using System.Text.Json;
using Netcd.Api;
using Netcd.Api.Errors;
using Netcd.Http;
using Netcd.Proxying;

namespace Netcd.Consoles;

/// <summary>
/// Serves what the console needs of single members: <c>/netcd/probes</c>, and the two calls that an etcd member does not pass on, with
/// <c>?member=ID</c>. All other requests go to the API. Thread-safe.
/// </summary>
internal sealed class MemberRelay(IHttpHandler api, MemberProbes members, Cors cors, bool isReadOnly) : IHttpHandler
{
    private const int BodyBytesMax = 1024;

    private static ReadOnlySpan<byte> Query => "member="u8;

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        var isProbe = exchange.Method == RequestMethod.Get && exchange.Path.SequenceEqual("/netcd/probes"u8);
        var isCall = exchange.Method == RequestMethod.Post && !isReadOnly && exchange.RawQuery.StartsWith(Query)
            && (exchange.Path.SequenceEqual("/v3/maintenance/defragment"u8)
                || exchange.Path.SequenceEqual("/v3/maintenance/transfer-leadership"u8));
        return !isProbe && !isCall ? api.HandleAsync(exchange)
            : cors.TryReject(exchange) ? ValueTask.CompletedTask
            : isProbe ? ProbeAsync(exchange)
            : RelayAsync(exchange);
    }

    /// <summary>Makes a request carry the user's own token, which the member checks.</summary>
    private static Action<HttpRequestMessage> AsUser(HttpExchange exchange)
    {
        var (token, client) = (Encoding.Latin1.GetString(exchange.Header("Authorization"u8)), ForwardedRequest.BuildForwardedFor(exchange));
        return request =>
        {
            _ = token.Length > 0 && request.Headers.TryAddWithoutValidation("Authorization", token);

            // Without the first, netcd would take this process's certificate for the user's. Without the second, etcd would take its own.
            request.Headers.TryAddWithoutValidation("X-Forwarded-For", client);
            request.Headers.TryAddWithoutValidation("Accept", "application/json");
        };
    }

    private async ValueTask ProbeAsync(HttpExchange exchange)
    {
        if (await members.ProbeAllAsync(AsUser(exchange), exchange.Aborted) is not { } reports)
        {
            JsonErrorResponse.Write(exchange, statusCode: 401, "only a user who may list the members may read their reports");
            return;
        }

        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        exchange.Write(JsonSerializer.SerializeToUtf8Bytes(reports, MemberReportJson.Default.MemberReportArray));
    }

    private async ValueTask RelayAsync(HttpExchange exchange)
    {
        var (id, path) = (Encoding.UTF8.GetString(exchange.RawQuery[Query.Length..]), Encoding.UTF8.GetString(exchange.Path));
        var asUser = AsUser(exchange);
        var body = await exchange.ReadBodyAsync(BodyBytesMax);
        if (body.Status != BodyStatus.Complete)
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, "the body is too large, or incomplete");
            return;
        }

        if (await members.PostAsync(id, path, body.Bytes.ToArray(), asUser, exchange.Aborted) is not { } response)
        {
            JsonErrorResponse.Write(exchange, statusCode: 502, "proxy: no such member responds");
            return;
        }

        exchange.StatusCode = (int)response.Status;
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        exchange.Write(response.Body);
    }
}
