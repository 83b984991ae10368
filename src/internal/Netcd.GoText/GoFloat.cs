using System.Globalization;

namespace Netcd.GoText;

/// <summary>Formats floating-point numbers as Go does in JSON and in Prometheus metrics.</summary>
public static class GoFloat
{
    /// <summary>Formats for JSON, with the shortest digits that round-trip. Uses an exponent only below 1e-6 and from 1e21 up.</summary>
    public static string FormatJson(double value)
    {
        if (value == 0)
        {
            return double.IsNegative(value) ? "-0" : "0";
        }

        var magnitude = Math.Abs(value);
        var (digits, exponent) = ShortestDigits(magnitude);
        var text = magnitude is < 1e-6 or >= 1e21
            ? FormatScientific(digits, exponent, exponentDigitsMin: 1)
            : FormatDecimal(digits, exponent);
        return value < 0 ? "-" + text : text;
    }

    /// <summary>Formats for metrics, in Go's shortest 'g' format. Uses an exponent below 1e-4 and from 1e6 up.</summary>
    public static string FormatMetric(double value)
    {
        if (double.IsNaN(value))
        {
            return "NaN";
        }

        if (double.IsInfinity(value))
        {
            return value > 0 ? "+Inf" : "-Inf";
        }

        if (double.IsInteger(value) && Math.Abs(value) < 1e6)
        {
            return ((int)value).ToString(CultureInfo.InvariantCulture);
        }

        var (digits, exponent) = ShortestDigits(Math.Abs(value));

        var text = exponent is < -4 or >= 6
            ? FormatScientific(digits, exponent, exponentDigitsMin: 2)
            : FormatDecimal(digits, exponent);
        return value < 0 ? "-" + text : text;
    }

    /// <summary>Significant digits d1d2d3... and the exponent of d1, so that the value is d1.d2d3... x 10^exponent.</summary>
    private static (string Digits, int Exponent) ShortestDigits(double magnitude)
    {
        // "E16" does not give the shortest digits. "R" does, but picks its own notation, so parse its output.
        var text = magnitude.ToString("R", CultureInfo.InvariantCulture);
        var mark = text.IndexOf('E', StringComparison.Ordinal);
        var exponent = mark < 0 ? 0 : int.Parse(text.AsSpan(mark + 1), CultureInfo.InvariantCulture);
        var mantissa = mark < 0 ? text : text[..mark];
        var point = mantissa.IndexOf('.', StringComparison.Ordinal);
        exponent += (point < 0 ? mantissa.Length : point) - 1;
        var all = mantissa.Replace(".", "", StringComparison.Ordinal);
        var digits = all.TrimStart('0');
        exponent -= all.Length - digits.Length;
        digits = digits.TrimEnd('0');
        return (digits, exponent);
    }

    private static string FormatDecimal(string digits, int exponent)
    {
        if (exponent < 0)
        {
            return "0." + new string('0', -exponent - 1) + digits;
        }

        return digits.Length <= exponent + 1
            ? digits.PadRight(exponent + 1, '0')
            : digits[..(exponent + 1)] + "." + digits[(exponent + 1)..];
    }

    private static string FormatScientific(string digits, int exponent, int exponentDigitsMin)
    {
        var mantissa = digits.Length == 1 ? digits : digits[..1] + "." + digits[1..];
        var places = Math.Abs(exponent).ToString(CultureInfo.InvariantCulture).PadLeft(exponentDigitsMin, '0');
        return mantissa + (exponent < 0 ? "e-" : "e+") + places;
    }
}
