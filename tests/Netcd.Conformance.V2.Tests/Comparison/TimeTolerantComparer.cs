using System.Globalization;
using System.Text.RegularExpressions;

namespace Netcd.Conformance.V2.Tests.Comparison;

/// <summary>Compares bodies byte for byte, except that clock readings may differ slightly.</summary>
internal static partial class TimeTolerantComparer
{
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromSeconds(3);

    public static bool ContainsTimes(string body) => TimeField().IsMatch(body);

    /// <summary>Returns what differs, or null if the bodies match.</summary>
    public static string? Difference(string reference, string subject, TimeSpan skew)
    {
        var expected = TimeField().Matches(reference);
        var actual = TimeField().Matches(subject);
        if (expected.Count != actual.Count || TimeField().Replace(reference, "$1") != TimeField().Replace(subject, "$1"))
        {
            return "text";
        }

        return expected.Zip(actual)
            .Select(pair => Difference(pair.First.Groups[1].Value, pair.First.Groups[2].Value, pair.Second.Groups[2].Value, skew))
            .FirstOrDefault(difference => difference is not null);
    }

    private static string? Difference(string field, string reference, string subject, TimeSpan skew) => field switch
    {
        "ttl" => Math.Abs(Number(reference) - Number(subject)) <= 1 + (int)(2 * skew.TotalSeconds) ? null : "ttl", // Written, and read.
        "expiration" => UtcTime().IsMatch(subject) && AreNear(reference, subject, skew) ? null : "expiration",
        "startTime" => ZonedTime().IsMatch(subject) ? null : "startTime",
        "uptime" => Duration().IsMatch(subject) ? null : "uptime",
        _ => throw new InvalidOperationException($"Unknown field {field}."),
    };

    private static decimal Number(string text) => decimal.Parse(text, CultureInfo.InvariantCulture);

    private static bool AreNear(string reference, string subject, TimeSpan skew) =>
        (Time(reference) - Time(subject)).Duration() < ClockTolerance + skew;

    private static DateTimeOffset Time(string quoted) =>
        DateTimeOffset.Parse(quoted.Trim('"'), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);

    // Quotes inside values are escaped, so every match is a field.
    [GeneratedRegex("""(?<=")(expiration|startTime|uptime|ttl)":("[^"]*"|-?[0-9]+)""")]
    private static partial Regex TimeField();

    // The fraction has no trailing zeros, and is omitted if it is zero.
    [GeneratedRegex("""^"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{0,8}[1-9])?Z"$""")]
    private static partial Regex UtcTime();

    [GeneratedRegex("""^"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{0,8}[1-9])?(Z|[+-]\d\d:\d\d)"$""")]
    private static partial Regex ZonedTime();

    // Go's format of a time.Duration, such as 1h2m3.5s or 850.123ms.
    [GeneratedRegex("""^"((\d+h)?(\d+m)?\d+(\.\d*[1-9])?s|\d+(\.\d*[1-9])?(ms|\u00c2\u00b5s|ns))"$""")]
    private static partial Regex Duration();
}
