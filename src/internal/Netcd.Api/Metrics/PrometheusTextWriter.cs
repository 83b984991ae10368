using System.Buffers;
using System.Text;
using Netcd.GoText;

namespace Netcd.Api.Metrics;

/// <summary>Writes metric families in the Prometheus text format 0.0.4.</summary>
public sealed class PrometheusTextWriter(IBufferWriter<byte> output)
{
    /// <summary>Writes the header of a family; its samples follow. <paramref name="type"/> is counter, gauge or histogram.</summary>
    internal void Family(string name, string help, string type) => Write("# HELP ", name, " ", help, "\n# TYPE ", name, " ", type, "\n");

    /// <summary>Writes one sample. The labels are formatted, without braces; empty if there are none.</summary>
    internal void Sample(string name, string labels, double value) =>
        Write(name, labels.Length == 0 ? "" : "{", labels, labels.Length == 0 ? " " : "} ", GoFloat.FormatMetric(value), "\n");

    /// <summary>Writes one histogram bucket. The bound is formatted, and the count is cumulative.</summary>
    internal void Bucket(string name, string labels, string bound, long count) =>
        Write(name, "_bucket{", labels, labels.Length == 0 ? "le=\"" : ",le=\"", bound, "\"} ", GoFloat.FormatMetric(count), "\n");

    private void Write(params ReadOnlySpan<string> parts)
    {
        var characters = 0;
        foreach (var part in parts)
        {
            characters += part.Length;
        }

        var line = output.GetSpan(Encoding.UTF8.GetMaxByteCount(characters));
        var bytes = 0;
        foreach (var part in parts)
        {
            bytes += Encoding.UTF8.GetBytes(part, line[bytes..]);
        }

        output.Advance(bytes);
    }
}
