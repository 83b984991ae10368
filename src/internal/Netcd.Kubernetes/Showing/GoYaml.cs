using System.Globalization;
using System.Text.RegularExpressions;
using YamlDotNet.Core;

namespace Netcd.Kubernetes.Showing;

/// <summary>The choices that YAML leaves open, as kubectl makes them.</summary>
internal static partial class GoYaml
{
    /// <summary>Signs come first, then numbers by their value, and then letters.</summary>
    public static IComparer<string> KeyOrder { get; } = Comparer<string>.Create(CompareKeys);

    /// <summary>Also quotes a text that YAML 1.1 would take for another type.</summary>
    public static ScalarStyle StyleOf(string text) =>
        NeedsEscapes().IsMatch(text) ? ScalarStyle.DoubleQuoted
        : text.Contains('\n', StringComparison.Ordinal) ? text[^1] == ' ' ? ScalarStyle.DoubleQuoted : ScalarStyle.Literal
        : IsOfOtherType(text) ? ScalarStyle.DoubleQuoted
        : HasSyntax().IsMatch(text) ? ScalarStyle.SingleQuoted
        : ScalarStyle.Plain;

    /// <summary>A whole number has no fraction. Any other has an exponent from a million on, and below a ten-thousandth.</summary>
    public static string Format(double number) =>
        double.IsInteger(number) && Math.Abs(number) < long.MaxValue ? ((long)number).ToString(CultureInfo.InvariantCulture)
        : Math.Abs(number) is >= 1e-4 and < 1e6 ? number.ToString(CultureInfo.InvariantCulture)
        : Enumerable.Range(0, 17).Select(digits => number.ToString($"e{digits}", CultureInfo.InvariantCulture))
            .First(text => double.Parse(text, CultureInfo.InvariantCulture) == number)
            .Replace("e+0", "e+", StringComparison.Ordinal).Replace("e-0", "e-", StringComparison.Ordinal);

    private static bool IsOfOtherType(string text) => Word().IsMatch(text) || Time().IsMatch(text)
        || (text[0] != '_' && text.Replace("_", "", StringComparison.Ordinal) is var digits
            && (WholeNumber().IsMatch(digits)
                || (Fraction().IsMatch(digits) && double.IsFinite(double.Parse(digits, CultureInfo.InvariantCulture)))));

    private static int CompareKeys(string left, string right)
    {
        var same = left.AsSpan().CommonPrefixLength(right);
        if (same == left.Length || same == right.Length)
        {
            return left.Length.CompareTo(right.Length);
        }

        if (char.IsLetter(left[same]) || char.IsLetter(right[same]))
        {
            return (char.IsLetter(left[same]), left[same]).CompareTo((char.IsLetter(right[same]), right[same]));
        }

        var start = left.AsSpan(0, same).LastIndexOfAnyExceptInRange('0', '9') + 1;
        return (NumberAt(left, start), left[same]).CompareTo((NumberAt(right, start), right[same]));
    }

    private static (double Value, int Digits) NumberAt(string text, int start)
    {
        var (value, end) = (0.0, start);
        for (; end < text.Length && char.IsAsciiDigit(text[end]); end++)
        {
            value = (value * 10) + (text[end] - '0');
        }

        return (value, end - start);
    }

    [GeneratedRegex(@"[\p{Cc}\p{Cs}\u2028\u2029\ufeff\ufffe\uffff-[\n]]| \n|^\n\z")]
    private static partial Regex NeedsEscapes();

    [GeneratedRegex("""^([ #,\[\]{}&*!|>'"%@`]|[-?]( |$)|---|\.\.\.)|:( |$)| #| $""")]
    private static partial Regex HasSyntax();

    [GeneratedRegex("^(|~|<<|null|Null|NULL|[yYnN]|yes|Yes|YES|no|No|NO|true|True|TRUE|false|False|FALSE|on|On|ON|off|Off|OFF"
        + @"|\.(nan|NaN|NAN)|[-+]?\.(inf|Inf|INF))$")]
    private static partial Regex Word();

    /// <summary>A date with or without a time, or a number in base 60.</summary>
    [GeneratedRegex(@"^([0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([Tt][0-9:.]{5,}(Z|[-+][0-9:]{5})| [0-9:.]{5,})?"
        + @"|[-+]?[0-9][0-9_]*(:[0-5]?[0-9])+(\.[0-9_]*)?)$")]
    private static partial Regex Time();

    [GeneratedRegex("^[-+]?0([xX][0-9a-fA-F]{1,16}|[oO][0-7]{1,22}|[bB][01]{1,64})$")]
    private static partial Regex WholeNumber();

    [GeneratedRegex(@"^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$")]
    private static partial Regex Fraction();
}
