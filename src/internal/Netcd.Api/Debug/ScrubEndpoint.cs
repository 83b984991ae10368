using System.Globalization;
using Netcd.Api.V2.Auth;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;

namespace Netcd.Api.Debug;

/// <summary>Serves <c>/config/local/scrub</c>: GET reports this member's scrub, and PUT starts a pass.</summary>
/// <remarks>A netcd extension. It shows paths and keys, so it is for root and the roles of <c>--auth-call-roles</c>.</remarks>
internal sealed class ScrubEndpoint(Member member, V3AuthGuard guard)
{
    public static ReadOnlySpan<byte> Path => "/config/local/scrub"u8;

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method is not (RequestMethod.Get or RequestMethod.Put))
        {
            TextPage.MethodNotAllowed(exchange, "GET,PUT"u8);
            return;
        }

        var decision = await guard.CheckScrubAsync(exchange);
        if (decision != AccessDecision.Granted)
        {
            V2AuthResponse.WriteDenied(exchange, decision);
            return;
        }

        if (exchange.Method == RequestMethod.Put)
        {
            member.Scrubber.Request();
        }

        var status = member.Scrubber.Status;
        var page = new ScrubPage(
            status.IsRunning, status.ReadBytes,
            status.LastEnd?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture), status.Failure,
            [.. status.Damage.Select(static damage => damage.Describe())]);
        JsonPage.Write(exchange, page, PageJson.Default.ScrubPage);
    }
}

internal sealed record ScrubPage(bool Running, long ReadBytes, string? LastEnd, string? Failure, IReadOnlyList<string> Damage);
