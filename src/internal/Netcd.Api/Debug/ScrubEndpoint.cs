using System.Buffers;
using System.Globalization;
using Netcd.Api.V2.Auth;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;
using Netcd.Server.Repair;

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

        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        Write(exchange.Body, member.Scrubber.Status);
    }

    private static void Write(IBufferWriter<byte> output, ScrubStatus status)
    {
        var json = new GoJsonWriter(output);
        json.Raw(status.IsRunning ? "{\"running\":true,\"readBytes\":"u8 : "{\"running\":false,\"readBytes\":"u8);
        json.Number(status.ReadBytes);
        if (status.LastEnd is { } end)
        {
            json.Raw(",\"lastEnd\":"u8);
            json.Text(end.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture));
        }

        if (status.Failure is { } failure)
        {
            json.Raw(",\"failure\":"u8);
            json.Text(failure);
        }

        json.Raw(",\"damage\":"u8);
        json.Texts([.. status.Damage.Select(static damage => damage.Describe())]);
        json.Raw("}\n"u8);
        json.Flush();
    }
}
