namespace Netcd.GoText;

/// <summary>Parses signed integers as Go's flag package does: <c>-5</c>, <c>0x10</c>, <c>1_000</c>.</summary>
public static class GoSigned
{
    /// <summary>Returns Go's error message for the text, or null if it is valid.</summary>
    public static string? Validate(string text) => Parse(text, out _);

    /// <summary>Returns the value of an already validated text.</summary>
    public static long ParseValidated(string text) => Parse(text, out var value) is null ? value : 0;

    private static string? Parse(string text, out long value)
    {
        value = 0;
        var isNegative = text.StartsWith('-');
        var result = GoUnsigned.Parse(isNegative || text.StartsWith('+') ? text[1..] : text, out var magnitude);
        var limit = isNegative ? (ulong)long.MaxValue + 1 : long.MaxValue;
        if (result != GoUnsigned.ParseStatus.Ok || magnitude > limit)
        {
            return result == GoUnsigned.ParseStatus.Malformed ? "parse error" : "value out of range";
        }

        value = unchecked(isNegative ? -(long)magnitude : (long)magnitude);
        return null;
    }
}
