using System.Collections.Concurrent;
using System.Diagnostics;
using Netcd.Api.Tests.Running;
using Netcd.Server.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Api.Tests.Tracing;

/// <summary>Tests the trace spans of a request.</summary>
public sealed class RequestSpanTests : IDisposable
{
    private readonly ActivityTraceId _traceId = ActivityTraceId.CreateRandom();
    private readonly ActivitySpanId _clientSpanId = ActivitySpanId.CreateRandom();
    private readonly ConcurrentQueue<Activity> _ended = [];
    private readonly ActivityListener _listener;

    public RequestSpanTests()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == ServerActivitySource.Name,
            Sample = (ref ActivityCreationOptions<ActivityContext> options) =>
                options.TraceId == _traceId ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    private string TraceParent => $"traceparent: 00-{_traceId}-{_clientSpanId}-01";

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task A_write_has_child_spans_for_propose_save_and_apply()
    {
        await using var server = await ApiServer.StartAsync();

        await server.SendAsync("PUT", "/v2/keys/a?prevExist=false", "value=secret", TraceParent);

        var request = await WaitForSpanAsync("PUT /v2/keys");
        Assert.Equal(_clientSpanId, request.ParentSpanId);
        Assert.Equal(
            [("http.request.method", "PUT"), ("http.response.status_code", 201), ("http.route", "/v2/keys"), ("url.path", "/v2/keys/a"),
                ("url.scheme", "http")],
            request.TagObjects.Select(tag => (tag.Key, tag.Value))
                .Where(tag => tag.Value is not (null or double)).OrderBy(tag => tag.Key));
        Assert.IsType<double>(request.GetTagItem("netcd.time.disk_ms"));
        var proposal = Assert.Single(_ended, span => span.ParentSpanId == request.SpanId);
        Assert.Equal("propose", proposal.OperationName);
        var steps = _ended.Where(span => span.ParentSpanId == proposal.SpanId).ToArray();
        Assert.Equal(["save in the log", "apply"], steps.Select(step => step.OperationName));
        Assert.InRange(steps[0].StartTimeUtc, proposal.StartTimeUtc, steps[1].StartTimeUtc);
        Assert.True(steps[0].Duration > TimeSpan.Zero);
    }

    [Fact]
    public async Task A_failed_request_has_error_status()
    {
        await using var server = await ApiServer.StartAsync();
        await server.Member.StopAsync();

        await server.SendAsync("PUT", "/v2/keys/a", "value=1", TraceParent);

        var request = await WaitForSpanAsync("PUT /v2/keys");
        Assert.Equal((ActivityStatusCode.Error, 500), (request.Status, request.GetTagItem("http.response.status_code")));
    }

    [Theory]
    [InlineData("GET", "/metrics")]
    [InlineData("GET", "/health")]
    public async Task Monitoring_requests_are_not_traced(string method, string target)
    {
        await using var server = await ApiServer.StartAsync();

        await server.SendAsync(method, target, form: "", TraceParent);
        await server.SendAsync("GET", "/v2/stats/self", form: "", TraceParent);

        await WaitForSpanAsync("GET /v2/stats");
        Assert.Single(_ended);
    }

    /// <summary>Waits for a span to end, which happens slightly after the response arrives.</summary>
    private Task<Activity> WaitForSpanAsync(string name) => Poll.UntilAsync(
        $"the span {name} has ended",
        () => Task.FromResult(_ended.FirstOrDefault(span => span.OperationName == name)),
        explain: () => string.Join(", ", _ended.Select(span => span.OperationName)));
}
