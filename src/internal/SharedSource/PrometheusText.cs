using System.Globalization;

namespace Netcd.SharedSource;

/// <summary>Reads what etcd and netcd serve at <c>/metrics</c>. A line that it cannot read is skipped.</summary>
internal sealed class PrometheusText(string text)
{
    private readonly string[] _lines = text.Split('\n');

    /// <summary>Returns the samples of a metric, in the order of the text.</summary>
    public IEnumerable<Sample> Samples(string name) => _lines.Where(line => line.StartsWith(name, StringComparison.Ordinal))
        .Select(line => Parse(line.AsSpan(name.Length))).OfType<Sample>();

    /// <summary>Returns the value of a metric that has one sample, or null if the metric is missing.</summary>
    public double? Value(string name) => Samples(name).FirstOrDefault()?.Value;

    /// <summary>Parses what follows the name. Returns null if that is the rest of a longer name, or has no number.</summary>
    private static Sample? Parse(ReadOnlySpan<char> rest)
    {
        var labels = new Dictionary<string, string>();
        if (rest is ['{', ..])
        {
            rest = rest[1..];
            while (rest is not ['}', ..])
            {
                var nameLength = rest.IndexOf("=\"", StringComparison.Ordinal);
                var value = rest[(nameLength + 1)..];
                if (nameLength < 0 || FindClosingQuote(value) is not { } end)
                {
                    return null;
                }

                labels[rest[..nameLength].ToString()] = value[1..end].ToString();
                rest = value[(end + 1)..].TrimStart(',');
            }

            rest = rest[1..];
        }

        return rest is [' ', ..] && double.TryParse(rest, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? new Sample(labels, number)
            : null;
    }

    private static int? FindClosingQuote(ReadOnlySpan<char> quoted)
    {
        for (var index = 1; index < quoted.Length; index += quoted[index] == '\\' ? 2 : 1)
        {
            if (quoted[index] == '"')
            {
                return index;
            }
        }

        return null;
    }

    /// <summary>One line of the text. The values of its labels keep their escapes, so that each can be printed on one line.</summary>
    public sealed record Sample(IReadOnlyDictionary<string, string> Labels, double Value)
    {
        /// <summary>The value of a label. As in Prometheus, a missing label is empty.</summary>
        public string this[string label] => Labels.GetValueOrDefault(label, "");
    }
}
