using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Telemetry;

/// <summary>What an OpenTelemetry collector receives from a server with export enabled.</summary>
public sealed class OtlpExportTests : IDisposable
{
    private static readonly Dictionary<string, string> FrequentExport = new()
    {
        ["OTEL_METRIC_EXPORT_INTERVAL"] = "100",
        ["OTEL_BSP_SCHEDULE_DELAY"] = "100",
    };

    private readonly TemporaryDirectory _directory = new();
    private readonly int _port = FreePorts.Take();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task The_tracing_flags_of_etcd_export_the_spans_of_a_write()
    {
        await using var receiver = await OtlpReceiver.StartAsync(_port, isGrpc: true);
        using var server = await StartAsync(
            $"--experimental-enable-distributed-tracing --experimental-distributed-tracing-address 127.0.0.1:{_port} "
                + "--experimental-distributed-tracing-sampling-rate 1000000",
            FrequentExport);

        await server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", "value=1"));

        var request = await Poll.UntilAsync(
            "the request has come",
            () => Task.FromResult(receiver.Spans.FirstOrDefault(span => span.Name == "PUT /v2/keys")),
            explain: () => server.Log);
        var trace = receiver.Spans.Where(span => span.Trace == request.Trace).ToDictionary(span => span.Name);
        Assert.Equal(["PUT /v2/keys", "apply", "propose", "save in the log"], trace.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(request.Id, trace["propose"].Parent);
        Assert.Equal(trace["propose"].Id, trace["apply"].Parent);
        Assert.Contains("service.name=etcd", receiver.ResourceAttributes);
        Assert.Contains("service.instance.id=n1", receiver.ResourceAttributes);
        Assert.Empty(receiver.Metrics);
    }

    [Theory]
    [InlineData("http://")]
    [InlineData("")]
    public async Task Metrics_are_exported_with_the_standard_OTEL_variables(string scheme)
    {
        await using var receiver = await OtlpReceiver.StartAsync(_port, isGrpc: false);
        using var server = await StartAsync("--enable-metrics-export", new(FrequentExport)
        {
            ["OTEL_EXPORTER_OTLP_ENDPOINT"] = $"{scheme}127.0.0.1:{_port}",
            ["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf",
            ["OTEL_SERVICE_NAME"] = "keys",
        });

        await server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", "value=1"));

        await Poll.UntilAsync("that was counted", () => receiver.Metrics.Contains("etcd_http_received_total"));

        Assert.Contains("etcd_disk_wal_fsync_duration_seconds", receiver.Metrics);
        Assert.Contains("etcd_server_has_leader", receiver.Metrics);
        Assert.Contains("service.name=keys", receiver.ResourceAttributes);
        Assert.Empty(receiver.Spans);
    }

    [Fact]
    public async Task Export_failure_and_recovery_are_logged()
    {
        using var server = await StartAsync($"--enable-metrics-export --distributed-tracing-address 127.0.0.1:{_port}", FrequentExport);
        await Poll.UntilAsync("the log says it", () => server.Log.Contains("metrics do not reach", StringComparison.Ordinal));

        await using var receiver = await OtlpReceiver.StartAsync(_port, isGrpc: true);

        await Poll.UntilAsync(
            "the log says it", () => server.Log.Contains(
                $"metrics get to the OpenTelemetry collector at http://127.0.0.1:{_port}/ again", StringComparison.Ordinal));
        Assert.NotEmpty(receiver.Metrics);
    }

    [Theory]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT", "ftp://127.0.0.1:1",
        "OTEL_EXPORTER_OTLP_ENDPOINT=ftp://127.0.0.1:1 is no address (give host:port, or a URL")]
    [InlineData("OTEL_EXPORTER_OTLP_HEADERS", "key", "Headers provided in an invalid format")]
    [InlineData("OTEL_EXPORTER_OTLP_PROTOCOL", "http/json", "OTEL_EXPORTER_OTLP_PROTOCOL=http/json cannot be used")]
    [InlineData("OTEL_METRIC_EXPORT_INTERVAL", "0", "exportIntervalMilliseconds")]
    public async Task An_invalid_OTEL_variable_does_not_stop_the_server(string name, string value, string problem)
    {
        using var server = await StartAsync("--enable-metrics-export", new()
        {
            ["OTEL_EXPORTER_OTLP_ENDPOINT"] = $"http://127.0.0.1:{_port}",
            [name] = value,
        });

        var line = Assert.Single(server.Log.Split('\n'), line => line.Contains("sending no metrics", StringComparison.Ordinal));
        Assert.Contains(problem, line, StringComparison.Ordinal);
        Assert.EndsWith("(correct the OTEL_* variables, and start again)", line, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--distributed-tracing-sampling-rate 1000000", false)] // This flag has no effect on its own.
    [InlineData("--enable-metrics-export", true)]
    public async Task The_exporter_thread_exists_only_if_export_is_enabled(string flags, bool isEnabled)
    {
        using var server = await StartAsync(
            flags, new Dictionary<string, string> { ["OTEL_EXPORTER_OTLP_ENDPOINT"] = $"http://127.0.0.1:{_port}" });

        var threads = Directory.GetDirectories($"/proc/{server.Id}/task").Select(NameOfThread);

        Assert.Equal(isEnabled, threads.Any(name => name.StartsWith("OpenTelemetry", StringComparison.Ordinal)));
    }

    private static string NameOfThread(string task)
    {
        try
        {
            return File.ReadAllText(Path.Combine(task, "comm"));
        }
        catch (IOException)
        {
            return ""; // The thread has just exited.
        }
    }

    private Task<ServerProcess> StartAsync(string flags, Dictionary<string, string> variables) => ServerProcess.StartAsync(
        TestServers.Netcd,
        new ServerOptions { DataDir = _directory.Child("data"), Extra = flags.Split(' '), Environment = variables });
}
