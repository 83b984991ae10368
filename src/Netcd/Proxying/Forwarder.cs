using System.Globalization;
using Microsoft.Extensions.Logging;
using Netcd.Api.Errors;
using Netcd.Configuration;
using Netcd.Http;
using Netcd.Transport;
using Netcd.Transport.Outbound;

namespace Netcd.Proxying;

/// <summary>Forwards a client's request to each member in turn until one responds. Thread-safe.</summary>
/// <remarks>
/// Unlike etcd's proxy, it does not retry a write that a member may have applied before disconnecting. A retry could overwrite other
/// clients' changes, or add a second job to a queue. Nor does it retry after the read timeout: a slow request would occupy every member.
/// </remarks>
internal sealed class Forwarder(
    ProxyEndpoints endpoints, PeerHttp members, ProxySettings settings, ProxyMetrics metrics, TimeProvider time, ILogger logger)
{
    /// <summary>The largest body that a member accepts.</summary>
    private const int BodyBytesMax = 10 * 1024 * 1024;

    /// <summary>The number of log lines allowed per kind every 30 s, because clients retry often while a cluster is down.</summary>
    private const int LinesMax = 3;

    private readonly LogThrottle _throttle = new(time);

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        metrics.CountReceived(exchange.Method);
        if (exchange.Path.StartsWith("/v2/auth/"u8))
        {
            exchange.MarkBodySecret();
        }

        var body = await exchange.ReadBodyAsync(BodyBytesMax);
        if (body.Status != BodyStatus.Complete)
        {
            var reason = RequestBodyError.Of(body, BodyBytesMax);
            WriteError(exchange, statusCode: 500, $"failed to read request body: {reason}");
            return;
        }

        var available = endpoints.Available();
        if (available.Count == 0)
        {
            metrics.CountDropped(exchange.Method, ProxyMetrics.ZeroEndpoints);
            WriteError(exchange, statusCode: 503, "zero endpoints currently available");
            return;
        }

        using var timeout = new UpstreamReadTimeout(settings.ReadTimeout, time, exchange.Aborted);
        var start = time.GetTimestamp();
        var attempts = 0;
        var mayBeApplied = false;
        while (attempts < available.Count && !mayBeApplied && !timeout.IsExpired)
        {
            var endpoint = available[attempts++];
            var content = IsRead(exchange.Method) && body.Bytes.IsEmpty
                ? null
                : new ReplayableBody(body.Bytes, settings.WriteTimeout, time);
            using var request = ForwardedRequest.Create(exchange, endpoint, content);
            using var response = await TrySendAsync(request, endpoint, exchange, timeout);
            if (response is not null)
            {
                metrics.CountHandled(exchange.Method, (int)response.StatusCode, time.GetElapsedTime(start));
                await RelayResponseAsync(response, endpoint, exchange, timeout);
                return;
            }

            mayBeApplied = !IsRead(exchange.Method) && content is { MayHaveBeenSent: true };
            timeout.Reset();
        }

        metrics.CountDropped(exchange.Method, ProxyMetrics.FailedGettingResponse);
        WriteError(exchange, statusCode: 502, string.Create(
            CultureInfo.InvariantCulture, $"unable to get response from {attempts} endpoint(s)"));
    }

    private static bool IsRead(RequestMethod method) => method is RequestMethod.Get or RequestMethod.Head;

    /// <summary>Sends the request. If there is no response, makes later requests go elsewhere and returns null.</summary>
    private async Task<HttpResponseMessage?> TrySendAsync(
        HttpRequestMessage request, Uri endpoint, HttpExchange exchange, UpstreamReadTimeout timeout)
    {
        string? reason;
        try
        {
            var response = await members.SendAsync(request, timeout.Token);
            timeout.Reset();
            return response;
        }
        catch (OperationCanceledException) when (timeout.IsExpired)
        {
            reason = $"no response within {settings.ReadTimeout.TotalMilliseconds} ms";
        }
        catch (Exception failure) when (PeerHttp.IsPeerError(failure, endpoint, out reason))
        {
        }

        metrics.CountDropped(exchange.Method, ProxyMetrics.FailedSendingRequest);
        if (_throttle.ShouldLog("endpoint", LinesMax, out var suppressed))
        {
            HostLog.ForwardingFailed(logger, endpoint.OriginalString, reason, new SuppressedLines(suppressed));
        }

        if (timeout.IsExpired)
        {
            endpoints.MoveToEnd(endpoint);
        }
        else
        {
            endpoints.MarkFailed(endpoint);
        }

        return null;
    }

    private async Task RelayResponseAsync(HttpResponseMessage response, Uri endpoint, HttpExchange exchange, UpstreamReadTimeout timeout)
    {
        string? reason;
        try
        {
            await ForwardedResponse.CopyAsync(response, exchange, timeout);
            return;
        }
        catch (OperationCanceledException) when (timeout.IsExpired)
        {
            reason = $"no data for {settings.ReadTimeout.TotalMilliseconds} ms";
        }
        catch (Exception failure) when (PeerHttp.IsPeerError(failure, endpoint, out reason))
        {
        }

        exchange.Abort();
        if (_throttle.ShouldLog("answer", LinesMax, out var suppressed))
        {
            HostLog.ResponseCutOff(logger, endpoint.OriginalString, reason, new SuppressedLines(suppressed));
        }
    }

    private void WriteError(HttpExchange exchange, int statusCode, string problem)
    {
        if (_throttle.ShouldLog(problem, LinesMax, out var suppressed))
        {
            HostLog.RequestRefused(logger, problem, new SuppressedLines(suppressed));
        }

        JsonErrorResponse.Write(exchange, statusCode, "proxy: " + problem);
    }
}
