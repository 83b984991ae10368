using System.Diagnostics;
using OpenTelemetry;
using OpenTelemetry.Exporter;

namespace Netcd.Telemetry;

/// <summary>Exports spans to a collector and logs failures.</summary>
internal sealed class TracesExporter(OtlpExporterOptions options, ExportStatusLogger report) : OtlpTraceExporter(options)
{
    public override ExportResult Export(in Batch<Activity> activityBatch) => report.Observe(base.Export(activityBatch));
}
