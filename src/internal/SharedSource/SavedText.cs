using System.Text;

namespace Netcd.SharedSource;

/// <summary>Decodes a user's file: UTF-8, or UTF-16 and UTF-32 with a byte order mark.</summary>
internal static class SavedText
{
    public const string NotUtf8 = "it is not UTF-8; save it as UTF-8";

    /// <summary>Returns null if the bytes are no such text. UTF-16 without a mark shows by its NULs.</summary>
    public static string? Decode(byte[] bytes)
    {
        try
        {
            var text = Read(bytes, throwOnInvalidBytes: true);
            return text.Contains('\0', StringComparison.Ordinal) ? null : text;
        }
        catch (DecoderFallbackException)
        {
            return null;
        }
    }

    /// <summary>Replaces invalid bytes with U+FFFD.</summary>
    public static string DecodeLeniently(byte[] bytes) => Read(bytes, throwOnInvalidBytes: false);

    private static string Read(byte[] bytes, bool throwOnInvalidBytes)
    {
        var encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes);
        using var reader = new StreamReader(new MemoryStream(bytes), encoding);
        return reader.ReadToEnd();
    }
}
