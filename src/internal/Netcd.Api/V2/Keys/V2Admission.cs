using Netcd.Http;
using Netcd.Server;
using Netcd.Server.Admission;

namespace Netcd.Api.V2.Keys;

/// <summary>The one place where a v2 request is attributed to its client, and checked against that client's limits.</summary>
internal static class V2Admission
{
    public static bool IsWatch(HttpExchange exchange, V2Request request) =>
        exchange.Method == RequestMethod.Get && request.Wait && !request.Quorum;

    /// <summary>Completes when an admitted request may run. A write waits for its turn only as a proposal.</summary>
    public static Task WaitForTurnAsync(HttpExchange exchange, in Requester requester) =>
        exchange.Method is RequestMethod.Get or RequestMethod.Head ? requester.WaitForReadTurnAsync() : Task.CompletedTask;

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

        requester = Identify(member, exchange, isMetered: !isUrgent);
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

    /// <summary>Counts a request that lacks the permission, so that a client that sends many of them is reported too.</summary>
    public static void CountDenied(Member member, HttpExchange exchange) =>
        Identify(member, exchange, isMetered: false).Admit(exchange.Path[V2KeysEndpoint.Prefix.Length..], exchange.Path.Length);

    private static Requester Identify(Member member, HttpExchange exchange, bool isMetered) =>
        member.Clients.Identify(exchange.User, exchange.ClientCommonName, exchange.RemoteEndPoint, isMetered);
}
