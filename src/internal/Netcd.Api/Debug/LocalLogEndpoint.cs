using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Netcd.Api.Errors;
using Netcd.Api.V2.Auth;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Api.Debug;

/// <summary>Serves <c>/config/local/log</c>, which sets this member's minimum log level.</summary>
internal sealed class LocalLogEndpoint(V3AuthGuard guard, Action<LogLevel> setLevel, ILogger logger)
{
    private const int BodyBytesMax = 64 * 1024;

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Put)
        {
            TextPage.MethodNotAllowed(exchange, "PUT"u8);
            return;
        }

        if (await guard.CheckLocalChangeAsync(exchange) is not AccessDecision.Granted and var denial)
        {
            V2AuthResponse.WriteDenied(exchange, denial);
            return;
        }

        var body = await exchange.ReadBodyAsync(BodyBytesMax);
        if (body.Status == BodyStatus.TooLarge)
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, RequestBodyError.Of(body, BodyBytesMax)!);
        }
        else if (body.Status != BodyStatus.Complete || !TryReadName(body.Bytes, out var name))
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, "Invalid json body");
        }
        else if (ParseLevel(name) is not { } level)
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, "Invalid log level " + name);
        }
        else
        {
            setLevel(level);
            ApiLog.LogLevelSet(logger, level);
            exchange.StatusCode = 204;
        }
    }

    private static bool TryReadName(ReadOnlyMemory<byte> body, [NotNullWhen(true)] out string? name)
    {
        name = "";
        try
        {
            var value = GoJsonParser.ParseFirst(body);
            foreach (var (key, level) in value.Members)
            {
                if (!key.Equals("level", StringComparison.OrdinalIgnoreCase))
                {
                    continue;
                }

                if (level.Kind is not (GoJsonKind.String or GoJsonKind.Null))
                {
                    return false;
                }

                name = level.Kind == GoJsonKind.String ? level.Text : name;
            }

            return value.Kind is GoJsonKind.Object or GoJsonKind.Null;
        }
        catch (GoJsonSyntaxException)
        {
            return false;
        }
    }

    /// <summary>Parses etcd's level names, abbreviations and numbers; returns null for anything else. NOTICE maps to Information.</summary>
    private static LogLevel? ParseLevel(string name) => name.ToUpperInvariant() switch
    {
        "CRITICAL" or "C" => LogLevel.Critical,
        "ERROR" or "E" or "0" => LogLevel.Error,
        "WARNING" or "W" or "1" => LogLevel.Warning,
        "NOTICE" or "N" or "2" or "INFO" or "I" or "3" => LogLevel.Information,
        "DEBUG" or "D" or "4" => LogLevel.Debug,
        "TRACE" or "T" or "5" => LogLevel.Trace,
        _ => null,
    };
}
