using System.Buffers;
using System.Globalization;

namespace Netcd.GoText;

/// <summary>Formats and parses durations in Go's syntax: <c>1h2m3.5s</c>, <c>850.123ms</c>, <c>0s</c>.</summary>
public static class GoDuration
{
    private const ulong NsPerSecond = 1_000_000_000;

    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789.");

    /// <summary>Formats a duration as Go's <c>Duration.String</c> does.</summary>
    public static string Format(long durationNs)
    {
        if (durationNs == 0)
        {
            return "0s";
        }

        // The magnitude as unsigned: long.MinValue has no positive counterpart.
        var ns = durationNs < 0 ? (ulong)-(durationNs + 1) + 1 : (ulong)durationNs;
        var sign = durationNs < 0 ? "-" : "";
        return sign + ns switch
        {
            < 1_000 => FixedPoint(ns, digits: 0) + "ns",
            < 1_000_000 => FixedPoint(ns, digits: 3) + "µs",
            < NsPerSecond => FixedPoint(ns, digits: 6) + "ms",
            _ => FormatSeconds(ns),
        };
    }

    /// <summary>Parses the syntax of Go's <c>ParseDuration</c>: <c>5s</c>, <c>1m30s</c>, <c>1.5h</c>.</summary>
    public static bool TryParse(string text, out TimeSpan value)
    {
        ArgumentNullException.ThrowIfNull(text);
        value = default;
        var isNegative = text.StartsWith('-');
        var rest = text.AsSpan(isNegative || text.StartsWith('+') ? 1 : 0);
        if (rest is "0")
        {
            return true;
        }

        var sum = 0.0;
        while (!rest.IsEmpty)
        {
            var digits = rest.IndexOfAnyExcept(NumberCharacters);
            if (digits < 1
                || !double.TryParse(rest[..digits], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number))
            {
                return false;
            }

            rest = rest[digits..];
            var end = rest.IndexOfAny(NumberCharacters);
            var unit = end < 0 ? rest : rest[..end];
            if (SecondsPerUnit(unit) is not { } seconds)
            {
                return false;
            }

            sum += number * seconds;
            rest = rest[unit.Length..];
        }

        if (text.Length == 0 || sum > TimeSpan.MaxValue.TotalSeconds)
        {
            return false;
        }

        value = TimeSpan.FromSeconds(isNegative ? -sum : sum);
        return true;
    }

    private static string FormatSeconds(ulong ns)
    {
        var minutes = ns / (60 * NsPerSecond);
        var seconds = FixedPoint(ns % (60 * NsPerSecond), digits: 9) + "s";
        return minutes switch
        {
            0 => seconds,
            < 60 => string.Create(CultureInfo.InvariantCulture, $"{minutes}m{seconds}"),
            _ => string.Create(CultureInfo.InvariantCulture, $"{minutes / 60}h{minutes % 60}m{seconds}"),
        };
    }

    /// <summary>The value divided by 10^digits, without trailing zeros in the fraction.</summary>
    private static string FixedPoint(ulong value, int digits)
    {
        var scale = 1UL;
        for (var i = 0; i < digits; i++)
        {
            scale *= 10;
        }

        var whole = (value / scale).ToString(CultureInfo.InvariantCulture);
        var fraction = (value % scale).ToString(CultureInfo.InvariantCulture).PadLeft(digits, '0').TrimEnd('0');
        return digits == 0 || fraction.Length == 0 ? whole : whole + "." + fraction;
    }

    private static double? SecondsPerUnit(ReadOnlySpan<char> unit) => unit switch
    {
        "ns" => 1e-9,
        "us" or "µs" or "μs" => 1e-6,
        "ms" => 1e-3,
        "s" => 1,
        "m" => 60,
        "h" => 3600,
        _ => null,
    };
}
