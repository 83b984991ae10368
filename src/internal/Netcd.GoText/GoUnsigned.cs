using System.Globalization;

namespace Netcd.GoText;

/// <summary>Parses unsigned integers as Go's strconv.ParseUint does with base 0: "100", "0x64", "0o144", "0b11", "1_000".</summary>
public static class GoUnsigned
{
    public enum ParseStatus
    {
        Ok,
        Malformed,
        TooLarge,
    }

    public static ParseStatus Parse(string text, out ulong value)
    {
        value = 0;
        var (numberBase, digits) = SplitPrefix(text);
        if (digits.Length == 0 || !UnderscoresSeparateDigits(text))
        {
            return ParseStatus.Malformed;
        }

        UInt128 sum = 0;
        foreach (var character in digits)
        {
            if (character == '_')
            {
                continue;
            }

            if (!char.IsAsciiHexDigit(character) || HexValue(character) >= numberBase)
            {
                return ParseStatus.Malformed;
            }

            // Keep reading after an overflow: Go reports "parse error" instead if a later character is invalid.
            sum = UInt128.Min((sum * numberBase) + HexValue(character), (UInt128)ulong.MaxValue + 1);
        }

        if (sum > ulong.MaxValue)
        {
            return ParseStatus.TooLarge;
        }

        value = (ulong)sum;
        return ParseStatus.Ok;
    }

    private static (uint Base, string Digits) SplitPrefix(string text)
    {
        if (text.Length < 2 || text[0] != '0')
        {
            return (10, text);
        }

        return char.ToLowerInvariant(text[1]) switch
        {
            'x' => (16, text[2..]),
            'o' => (8, text[2..]),
            'b' => (2, text[2..]),
            _ => (8, text[1..]),
        };
    }

    /// <summary>An underscore is allowed only between two digits, or between the base prefix and a digit.</summary>
    private static bool UnderscoresSeparateDigits(string text)
    {
        for (var i = text.IndexOf('_', StringComparison.Ordinal); i >= 0; i = text.IndexOf('_', i + 1))
        {
            var hasDigits = i > 0 && i < text.Length - 1
                && (char.IsAsciiHexDigit(text[i - 1]) || (i == 2 && char.IsAsciiLetter(text[1])))
                && char.IsAsciiHexDigit(text[i + 1]);
            if (!hasDigits)
            {
                return false;
            }
        }

        return true;
    }

    private static uint HexValue(char digit) =>
        uint.Parse([digit], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}
