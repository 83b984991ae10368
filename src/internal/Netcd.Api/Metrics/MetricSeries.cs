using System.Globalization;
using System.Runtime.CompilerServices;

namespace Netcd.Api.Metrics;

/// <summary>The measurements of an instrument for one combination of labels. Thread-safe.</summary>
internal abstract class MetricSeries(ReadOnlySpan<KeyValuePair<string, object?>> labels)
{
    private readonly object?[] _values = ValuesOf(labels); // An instrument always passes its labels in the same order.

    /// <summary>The formatted labels, without braces; empty if there are none.</summary>
    public string Labels { get; } = TextOf(labels);

    public bool Matches(ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        if (labels.Length != _values.Length)
        {
            return false;
        }

        for (var i = 0; i < labels.Length; i++)
        {
            if (!Equals(_values[i], labels[i].Value))
            {
                return false;
            }
        }

        return true;
    }

    public abstract void Record(double value);

    public abstract void Write(PrometheusTextWriter text, string name);

    private static object?[] ValuesOf(ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        var values = new object?[labels.Length];
        for (var i = 0; i < labels.Length; i++)
        {
            values[i] = labels[i].Value;
        }

        return values;
    }

    private static string TextOf(ReadOnlySpan<KeyValuePair<string, object?>> labels)
    {
        var text = new DefaultInterpolatedStringHandler(literalLength: 0, formattedCount: 0, provider: null, stackalloc char[256]);
        foreach (var (name, value) in labels)
        {
            text.AppendLiteral(text.Text.IsEmpty ? "" : ",");
            text.AppendLiteral(name);
            text.AppendLiteral("=\"");
            text.AppendLiteral(Escape(Convert.ToString(value, CultureInfo.InvariantCulture) ?? ""));
            text.AppendLiteral("\"");
        }

        return text.ToStringAndClear();
    }

    /// <summary>A value may be a path.</summary>
    private static string Escape(string value) => !value.AsSpan().ContainsAny('\\', '"', '\n') ? value
        : value.Replace("\\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", @"\n", StringComparison.Ordinal);
}

/// <summary>A counter series.</summary>
internal sealed class CounterSeries(ReadOnlySpan<KeyValuePair<string, object?>> labels) : MetricSeries(labels)
{
    private long _total;

    public override void Record(double value) => Interlocked.Add(ref _total, (long)value);

    public override void Write(PrometheusTextWriter text, string name) => text.Sample(name, Labels, Interlocked.Read(ref _total));
}

/// <summary>A series that holds the last observed value.</summary>
internal sealed class ObservedSeries(ReadOnlySpan<KeyValuePair<string, object?>> labels) : MetricSeries(labels)
{
    private double _value;

    public override void Record(double value) => Volatile.Write(ref _value, value);

    public override void Write(PrometheusTextWriter text, string name) => text.Sample(name, Labels, Volatile.Read(ref _value));
}
