using System.Text;

namespace Netcd.SharedSource;

/// <summary>Decodes a user's file: UTF-8, or UTF-16 and UTF-32 with a byte order mark.</summary>
internal static class SavedText
{
    public const string NotUtf8 = "it is not UTF-8; save it as UTF-8";

    /// <summary>Returns null if the bytes are no such text. UTF-16 without a mark shows by its NULs.</summary>
    public static string? Decode(byte[] bytes)
    {
        // A reader that has found a mark replaces invalid bytes, whatever its own encoding does.
        var (text, encoding) = Read(bytes);
        return bytes.AsSpan().EndsWith(encoding.GetBytes(text)) && !text.Contains('\0', StringComparison.Ordinal) ? text : null;
    }

    /// <summary>Replaces invalid bytes with U+FFFD.</summary>
    public static string DecodeLeniently(byte[] bytes) => Read(bytes).Text;

    private static (string Text, Encoding Encoding) Read(byte[] bytes)
    {
        using var reader = new StreamReader(new MemoryStream(bytes));
        return (reader.ReadToEnd(), reader.CurrentEncoding);
    }
}
