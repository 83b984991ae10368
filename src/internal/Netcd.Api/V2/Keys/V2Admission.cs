using Netcd.Http;
using Netcd.Server;
using Netcd.Server.Admission;

namespace Netcd.Api.V2.Keys;

/// <summary>The one place where a v2 request is attributed to its client, and checked against that client's limits.</summary>
/// <remarks>A write waits for its turn as a proposal. A read takes none: it runs on its socket's thread, not in the pool.</remarks>
internal static class V2Admission
{
    public static bool IsWatch(HttpExchange exchange, V2Request request) =>
        exchange.Method == RequestMethod.Get && request.Wait && !request.Quorum;

    /// <summary>Returns false if the response is a refusal. End an admitted watch with <see cref="Requester.EndWatch"/>.</summary>
    public static bool TryAdmit(Member member, HttpExchange exchange, V2Request request, out Requester requester)
    {
        // With prevExist=false, a refresh creates the key.
        var isRefresh = exchange.Method == RequestMethod.Put && request is { Refresh: true, PrevExist: not false };
        var isUrgent = isRefresh || (exchange.Method == RequestMethod.Delete && member.IsV2NearlyFull);
        if (isUrgent)
        {
            member.Clients.ReportContention();
        }

        var certificate = exchange.ClientCommonName is { } name && !exchange.IsRelayed ? name : null;
        requester = member.Clients.Identify(exchange.User, certificate, exchange.RemoteEndPoint, isMetered: !isUrgent);
        var key = exchange.Path[V2KeysEndpoint.Prefix.Length..];
        var isWatch = IsWatch(exchange, request);
        if ((requester.Admit(key, key.Length + request.Value.Length) ?? (isWatch ? requester.AdmitWatch() : null)) is { } refusal)
        {
            V2ResponseWriter.WriteError(exchange, V2Errors.OverLimit(refusal));
            exchange.StatusCode = 429;
            exchange.AddHeader("Retry-After"u8, "1"u8);
            return false;
        }

        return true;
    }
}
