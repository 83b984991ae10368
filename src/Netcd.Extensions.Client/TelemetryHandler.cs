using System.Diagnostics;
using Netcd.Client;

namespace Netcd.Extensions.Hosting;

/// <summary>Records a duration metric and an activity for each request of a client.</summary>
internal sealed class TelemetryHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.RequestUri?.Query.Contains("wait=true", StringComparison.Ordinal) == true
            || request.Options.TryGetValue(NetcdClientOptions.HealthCheck, out _))
        {
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }

        var tags = new TagList
        {
            { "http.request.method", request.Method.Method },
            { "server.address", request.RequestUri?.Host },
            { "server.port", request.RequestUri?.Port },
        };
        using var activity = NetcdTelemetry.Activities.StartActivity(
            $"netcd {request.Method.Method}", ActivityKind.Client, parentContext: default, tags);
        activity?.SetTag("url.path", request.RequestUri?.AbsolutePath);
        var startTimestamp = Stopwatch.GetTimestamp();
        try
        {
            var response = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
            tags.Add("http.response.status_code", (int)response.StatusCode);
            activity?.SetTag("http.response.status_code", (int)response.StatusCode);
            return response;
        }
        catch (Exception failure)
        {
            tags.Add("error.type", failure.GetType().FullName);
            activity?.SetStatus(ActivityStatusCode.Error, failure.Message);
            throw;
        }
        finally
        {
            NetcdTelemetry.RequestDuration.Record(Stopwatch.GetElapsedTime(startTimestamp).TotalSeconds, tags);
        }
    }
}
