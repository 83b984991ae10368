using System.Buffers;
using System.Text;
using Netcd.GoText;

namespace Netcd.Api.Metrics;

/// <summary>Writes metric families in the Prometheus text format 0.0.4.</summary>
public sealed class PrometheusTextWriter(IBufferWriter<byte> output)
{
    /// <summary>Writes the header of a family; its samples follow. <paramref name="type"/> is counter, gauge or histogram.</summary>
    internal void Family(string name, string help, string type) =>
        Write($"# HELP {name} {help}\n# TYPE {name} {type}\n");

    /// <summary>Writes one sample. The labels are formatted, without braces; empty if there are none.</summary>
    internal void Sample(string name, string labels, double value) =>
        Write(labels.Length == 0
            ? $"{name} {GoFloat.FormatMetric(value)}\n"
            : $"{name}{{{labels}}} {GoFloat.FormatMetric(value)}\n");

    /// <summary>Writes one histogram bucket. The count is cumulative.</summary>
    internal void Bucket(string name, string labels, double bound, long count) =>
        Sample(name + "_bucket", $"{labels}{(labels.Length == 0 ? "" : ",")}le=\"{GoFloat.FormatMetric(bound)}\"", count);

    private void Write(string text) => output.Write(Encoding.UTF8.GetBytes(text));
}
