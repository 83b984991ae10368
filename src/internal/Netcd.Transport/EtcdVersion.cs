using System.Diagnostics.CodeAnalysis;

namespace Netcd.Transport;

/// <summary>Parses the version strings that members report.</summary>
public static class EtcdVersion
{
    /// <summary>
    /// Parses a version, ignoring any pre-release or build suffix: <c>3.5.0-rc.1</c> and <c>3.4.23+git</c> are treated as 3.5.0 and
    /// 3.4.23.
    /// </summary>
    public static bool TryParse([NotNullWhen(true)] string? text, [NotNullWhen(true)] out Version? version)
    {
        var numbers = text.AsSpan();
        var end = numbers.IndexOfAny('-', '+');
        return Version.TryParse(end < 0 ? numbers : numbers[..end], out version);
    }
}
