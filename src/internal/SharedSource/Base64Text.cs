namespace Netcd.SharedSource;

/// <summary>Decodes padded base64 with white space, and ignores the unused bits of its last digit, as Go and OpenSSL do.</summary>
internal static class Base64Text
{
    public const string Digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    /// <summary>Returns null if the text is not base64. The applier uses it, so its verdict on a text must never change.</summary>
    public static byte[]? TryDecode(string text)
    {
        var bytes = new byte[text.Length / 4 * 3];
        return Convert.TryFromBase64String(WithoutUnusedBits(text), bytes, out var count) ? bytes[..count] : null;
    }

    /// <summary>Each padding character leaves two bits of the last digit unused. .NET requires zeros there.</summary>
    private static string WithoutUnusedBits(string text)
    {
        var end = text.AsSpan().TrimEnd("= \t\r\n").Length;
        var unusedBits = 2 * Math.Min(text.AsSpan(end).Count('='), 2);
        var digit = end > 0 ? Digits.IndexOf(text[end - 1], StringComparison.Ordinal) : -1;
        var cleared = digit >> unusedBits << unusedBits;
        return digit < 0 || digit == cleared ? text : $"{text.AsSpan(0, end - 1)}{Digits[cleared]}{text.AsSpan(end)}";
    }
}
