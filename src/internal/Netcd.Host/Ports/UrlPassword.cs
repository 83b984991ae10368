using System.Text.RegularExpressions;

namespace Netcd.Host.Ports;

/// <summary>Keeps the passwords of URLs out of messages.</summary>
public static partial class UrlPassword
{
    /// <summary>
    /// Replaces each password with <c>***</c>. Skips the regex if there is no <c>@</c>, because loading its library slows startup.
    /// </summary>
    public static string Mask(string text) => text.Contains('@', StringComparison.Ordinal) ? Replace(text) : text;

    private static string Replace(string text) => Password().Replace(text, "***");

    /// <summary>Matches the password between the user name and the host.</summary>
    [GeneratedRegex(@"(?<=://[^/?#,\s:]*:)[^/?#,\s]*(?=@)")]
    private static partial Regex Password();
}
