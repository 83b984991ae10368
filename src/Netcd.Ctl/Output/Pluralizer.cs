using System.Globalization;

namespace Netcd.Ctl.Output;

/// <summary>Formats a count with a singular or plural noun: <c>1 key</c>, <c>2 keys</c>.</summary>
internal static class Pluralizer
{
    public static string Keys(long number) => Of(number, "key", "keys");

    public static string Of(long number, string singular, string plural) =>
        string.Create(CultureInfo.InvariantCulture, $"{number} {(number == 1 ? singular : plural)}");
}
