using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Netcd.Host.Ports;

/// <summary>A URL that names only an address: "http://host:port", "https://host:port", or a Unix socket.</summary>
/// <param name="Scheme">"http" or "https"; "unix" or "unixs" for the same on a Unix socket.</param>
/// <param name="Host">Name or address as typed, an IPv6 address without its brackets; empty means every address.</param>
/// <param name="Port">0 to 65535; 0 lets the system choose.</param>
public sealed record HostUrl(string Scheme, string Host, int Port)
{
    /// <summary>The socket file of a URL such as "unix:///run/etcd.sock"; null if the URL has the form "host:port".</summary>
    public string? SocketPath { get; private init; }

    /// <summary>Whether the URL uses TLS.</summary>
    public bool IsSecure => Scheme is "https" or "unixs";

    /// <summary>Whether it is a Unix socket, whose path is <see cref="Authority"/>.</summary>
    public bool IsUnixSocket => Scheme is "unix" or "unixs";

    /// <summary>"host:port", with the brackets that an IPv6 address needs; or the socket's path.</summary>
    public string Authority => SocketPath ?? (Host.Contains(':', StringComparison.Ordinal)
        ? string.Create(CultureInfo.InvariantCulture, $"[{Host}]:{Port}")
        : string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}"));

    /// <summary>Parses one URL. The error message is etcd's, and ends with the URL.</summary>
    public static bool TryParse(
        string text, [NotNullWhen(true)] out HostUrl? url, [NotNullWhen(false)] out string? problem)
    {
        text = text.Trim();
        var redacted = UrlPassword.Mask(text);
        url = null;
        var schemeEnd = text.IndexOf("://", StringComparison.Ordinal);
        var scheme = schemeEnd < 0 ? "" : text[..schemeEnd].ToLowerInvariant();
        if (scheme is not ("http" or "https" or "unix" or "unixs"))
        {
            problem = $"URL scheme must be http, https, unix, or unixs: {redacted}";
            return false;
        }

        var rest = text[(schemeEnd + 3)..];
        var authorityEnd = rest.IndexOfAny(['/', '?', '#']);
        var authority = authorityEnd < 0 ? rest : rest[..authorityEnd];
        problem = SplitAuthority(authority, redacted, out var host, out var port)
            ?? ValidateSuffix(authorityEnd < 0 ? "" : rest[authorityEnd..], redacted);
        url = problem is null ? new HostUrl(scheme, host, port) : null;
        if (url is null && scheme is "unix" or "unixs" && rest.Length > 0 && rest.IndexOfAny(['?', '#', '\0']) < 0)
        {
            (url, problem) = (new HostUrl(scheme, "localhost", Port: 0) { SocketPath = rest }, null);
        }

        return problem is null;
    }

    public override string ToString() => $"{Scheme}://{Authority}";

    private static string? ValidateSuffix(string rest, string text) => rest switch
    {
        "" => null,
        ['/', ..] => $"URL must not contain a path: {text}",
        _ => $"URL must not contain a query or a fragment: {text}",
    };

    private static string? SplitAuthority(string authority, string text, out string host, out int port)
    {
        (host, port) = ("", 0);
        var colon = authority.LastIndexOf(':');
        var isBracketed = authority.StartsWith('[');
        var bracket = authority.IndexOf(']', StringComparison.Ordinal);
        if (colon < 0 || colon == authority.Length - 1 || (isBracketed && colon != bracket + 1))
        {
            return $"URL address does not have the form \"host:port\": {text}";
        }

        host = isBracketed ? authority[1..bracket] : authority[..colon];
        var portText = authority[(colon + 1)..];
        foreach (var character in host)
        {
            if (!IsHostCharacter(character, isBracketed))
            {
                return $"parse \"{text}\": invalid character \"{character}\" in host name";
            }
        }

        if (!portText.All(char.IsAsciiDigit))
        {
            return $"parse \"{text}\": invalid port \":{portText}\" after host";
        }

        return int.TryParse(portText, CultureInfo.InvariantCulture, out port) && port <= ushort.MaxValue
            ? null
            : $"URL port must be at most 65535: {text}";
    }

    private static bool IsHostCharacter(char character, bool isBracketed) =>
        char.IsLetterOrDigit(character) || character is '-' or '.' or '_' || (isBracketed && character is ':' or '%');
}
