using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Netcd.Api.Metrics;
using Netcd.Configuration;
using Netcd.Server.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Netcd.Telemetry;

/// <summary>Sends metrics and traces to an OpenTelemetry collector, in the background.</summary>
internal sealed class TelemetryExport : IDisposable
{
    private const string DefaultServiceName = "etcd";
    private const int MetricsIntervalMs = 60_000;
    private const int ShutdownTimeoutMs = 1000;

    private readonly NetcdSettings _settings;
    private readonly ILogger _logger;
    private readonly MeterProvider? _metrics;
    private readonly TracerProvider? _traces;

    private TelemetryExport(NetcdSettings settings, ILogger logger)
    {
        (_settings, _logger) = (settings, logger);
        _metrics = settings.Telemetry.SendsMetrics ? Start("metrics", CreateMeterProvider) : null;
        _traces = settings.Telemetry.SendsTraces ? Start("traces", CreateTracerProvider) : null;
    }

    /// <summary>Starts exporting if a flag enables it. Otherwise returns null and loads no OpenTelemetry code.</summary>
    public static TelemetryExport? Start(NetcdSettings settings, ILogger logger) =>
        settings.Telemetry.SendsMetrics || settings.Telemetry.SendsTraces ? new TelemetryExport(settings, logger) : null;

    /// <summary>Flushes the remaining data, waiting at most one second per signal.</summary>
    public void Dispose()
    {
        _traces?.Shutdown(ShutdownTimeoutMs);
        _metrics?.Shutdown(ShutdownTimeoutMs);
        _traces?.Dispose();
        _metrics?.Dispose();
    }

    /// <summary>Logs the error and returns null if the OTEL_* variables are invalid. That must not keep the server from starting.</summary>
    private T? Start<T>(string signal, Func<OtlpExporterOptions, ExportStatusLogger, T> start)
        where T : class
    {
        try
        {
            var options = CollectorOptions.For(signal, _settings.Telemetry.Collector);
            var report = new ExportStatusLogger(signal, options.Endpoint, _logger);
            var started = start(options, report);
            report.LogStart();
            return started;
        }
        catch (Exception problem) when (problem
            is ArgumentException or IOException or UnauthorizedAccessException or CryptographicException or InvalidOperationException)
        {
            HostLog.TelemetryNotSent(_logger, signal, problem.Message);
            return null;
        }
    }

    private MeterProvider CreateMeterProvider(OtlpExporterOptions options, ExportStatusLogger report) => Sdk.CreateMeterProviderBuilder()
        .ConfigureResource(AddResourceAttributes)
        .AddMeter(MeterReader.Name)
        .AddReader(new PeriodicExportingMetricReader(
            new MetricsExporter(options, report),
            new PeriodicExportingMetricReaderOptions().ExportIntervalMilliseconds ?? MetricsIntervalMs))
        .Build();

    private TracerProvider CreateTracerProvider(OtlpExporterOptions options, ExportStatusLogger report)
    {
        var batches = new BatchExportActivityProcessorOptions();
        return Sdk.CreateTracerProviderBuilder()
            .ConfigureResource(AddResourceAttributes)
            .AddSource(ServerActivitySource.Name)
            .SetSampler(new ParentBasedSampler(new TraceIdRatioBasedSampler(_settings.Telemetry.SamplingRatio)))
            .AddProcessor(new BatchActivityExportProcessor(
                new TracesExporter(options, report),
                batches.MaxQueueSize,
                batches.ScheduledDelayMilliseconds,
                batches.ExporterTimeoutMilliseconds,
                batches.MaxExportBatchSize))
            .Build();
    }

    /// <summary>
    /// Sets the resource attributes that identify this server. Flags override the OTEL_RESOURCE_ATTRIBUTES and related variables, which
    /// override the defaults.
    /// </summary>
    private void AddResourceAttributes(ResourceBuilder resource) => resource
        .AddAttributes(AttributesOf(DefaultServiceName, _settings.Name))
        .AddEnvironmentVariableDetector()
        .AddAttributes(AttributesOf(_settings.Telemetry.ServiceName, _settings.Telemetry.InstanceId));

    private static IEnumerable<KeyValuePair<string, object>> AttributesOf(string? serviceName, string? instanceId)
    {
        if (serviceName is not null)
        {
            yield return new("service.name", serviceName);
        }

        if (instanceId is not null)
        {
            yield return new("service.instance.id", instanceId);
        }
    }
}
