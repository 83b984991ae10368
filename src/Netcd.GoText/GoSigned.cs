namespace Netcd.GoText;

/// <summary>Signed numbers as Go's flags take them: <c>-5</c>, <c>0x10</c>, <c>1_000</c>.</summary>
public static class GoSigned
{
    /// <summary>What is wrong with the text, in Go's words; null if nothing is.</summary>
    public static string? Problem(string text) => Parse(text, out _);

    /// <summary>The number of a text that nothing is wrong with.</summary>
    public static long Read(string text) => Parse(text, out var value) is null ? value : 0;

    private static string? Parse(string text, out long value)
    {
        value = 0;
        var isNegative = text.StartsWith('-');
        var outcome = GoUnsigned.Parse(isNegative || text.StartsWith('+') ? text[1..] : text, out var size);
        var limit = isNegative ? (ulong)long.MaxValue + 1 : long.MaxValue;
        if (outcome != GoUnsigned.Outcome.Read || size > limit)
        {
            return outcome == GoUnsigned.Outcome.Malformed ? "parse error" : "value out of range";
        }

        value = unchecked(isNegative ? -(long)size : (long)size);
        return null;
    }
}
