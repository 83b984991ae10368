using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Netcd.Client;
using Netcd.Extensions.Hosting;
using Netcd.Testing;

namespace Netcd.Packages.Tests.Hosting;

public sealed class ClientTelemetryTests
{
    [Fact]
    public async Task Each_request_is_measured_and_traced()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var port = cluster.Endpoints[0].Port;
        var measured = new ConcurrentQueue<KeyValuePair<string, object?>[]>();
        using var meters = new MeterListener();
        meters.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument is { Meter.Name: NetcdTelemetry.ClientMeterName, Name: "netcd.client.request.duration" })
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        meters.SetMeasurementEventCallback<double>((_, seconds, tags, _) =>
        {
            if (seconds > 0 && tags.ToArray() is var all && all.Contains(new("server.port", port)))
            {
                measured.Enqueue(all);
            }
        });
        meters.Start();
        var traced = new ConcurrentQueue<Activity>();
        using var activities = new ActivityListener
        {
            ShouldListenTo = source => source.Name == NetcdTelemetry.ActivitySourceName,
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = traced.Enqueue,
        };
        ActivitySource.AddActivityListener(activities);
        await using var services = new ServiceCollection().AddNetcdClient($"http://127.0.0.1:{port}").BuildServiceProvider();

        await services.GetRequiredService<NetcdClient>().Keys.SetAsync("/a", "1");

        Assert.Contains(new KeyValuePair<string, object?>("http.response.status_code", 201), Assert.Single(measured));
        var activity = Assert.Single(traced, one => Equals(one.GetTagItem("server.port"), port));
        Assert.Equal(("netcd PUT", "/v2/keys/a"), (activity.OperationName, activity.GetTagItem("url.path")));
    }
}
