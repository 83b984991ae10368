using System.Globalization;

namespace Netcd.Logging;

/// <summary>Formats a line as etcd does, in local time: "2026-11-20 18:09:41.228466 I | etcdserver: text".</summary>
internal static class LogLine
{
    public static string Format(LogEntry entry) => Format(entry.Time, entry.Level, entry.Package, entry.Text);

    public static string Format(DateTimeOffset localTime, EtcdLevel level, string package, string text) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{localTime:yyyy-MM-dd HH:mm:ss.ffffff} {level.Letter()} | {package}: {EscapeText(text)}\n");

    /// <summary>Escapes unsafe characters, because the text may come from a client. See <see cref="IsUnsafe"/>.</summary>
    public static string EscapeText(string text) => Escape(text, static character => character < '\u0080'
        ? string.Create(CultureInfo.InvariantCulture, $"\\x{(int)character:x2}")
        : string.Create(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}"));

    /// <summary>Escapes unsafe characters in JSON, using JSON's escape syntax.</summary>
    public static string EscapeJson(string json) => Escape(
        json, static character => string.Create(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}"));

    private static string Escape(string text, Func<char, string> escape)
    {
        foreach (var character in text)
        {
            if (IsUnsafe(character))
            {
                return string.Concat(text.Select(each => IsUnsafe(each) ? escape(each) : each.ToString()));
            }
        }

        return text;
    }

    /// <summary>Whether the character breaks a line, controls a terminal, or reorders bidirectional text.</summary>
    private static bool IsUnsafe(char character) => character
        is <= '\u001f' or (>= '\u007f' and <= '\u009f') or '\u061c' or '\u200e' or '\u200f'
        or (>= '\u2028' and <= '\u202e') or (>= '\u2066' and <= '\u2069');
}
