using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;

namespace Netcd.Telemetry;

/// <summary>Exports metrics to a collector and logs failures.</summary>
internal sealed class MetricsExporter(OtlpExporterOptions options, ExportStatusLogger report) : OtlpMetricExporter(options)
{
    public override ExportResult Export(in Batch<Metric> metrics) => report.Observe(base.Export(metrics));
}
