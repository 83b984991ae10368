using System.Globalization;
using System.Net;

namespace Netcd.Server.Admission;

/// <summary>Reads whom a line of the limits file selects, as people write it.</summary>
internal static class LimitTargets
{
    private const int MappedPrefixBits = 96;

    /// <summary>Returns a rule without limits.</summary>
    /// <param name="kind"><c>user</c>, <c>certificate</c> or <c>network</c>.</param>
    /// <param name="words">The words between the kind and the limits; at least one.</param>
    /// <exception cref="FormatException">They are no single name or network.</exception>
    public static LimitRule Parse(string kind, IReadOnlyList<string> words)
    {
        var written = string.Join(' ', words);
        var unquoted = Unquote(written);
        var name = kind == "certificate" ? CommonNameIn(unquoted) ?? unquoted : unquoted;

        // Only a subject that is spaced as openssl's may have further blanks. Elsewhere the next word is a mistyped limit.
        var mayHaveBlanks = unquoted != written || (name != written && (words.Contains("=") || words.SkipLast(1).All(EndsAttribute)));
        if (words.Count > 1 && !mayHaveBlanks)
        {
            throw new FormatException(
                $"'{words[1]}' is not requests=N, bytes=N, watches=N or leases=N; put a name with blanks in quotation marks");
        }

        var target = Enum.Parse<LimitTarget>(kind, ignoreCase: true);
        var network = target == LimitTarget.Network && name != LimitRule.Everybody ? NetworkOf(name) : default(IPNetwork?);
        return new LimitRule(target, network?.ToString() ?? name) { Written = written, Network = network };
    }

    /// <summary>Removes the quotation marks that are not ASCII's double ones.</summary>
    public static string Unquote(string written) =>
        written is ['\'' or '\u2018' or '\u201c' or '\u201e', _, .., '\'' or '\u2019' or '\u201d' or '\u201c']
            ? written[1..^1]
            : written;

    public static bool HasInvisibleLetter(string text) => text != text.Trim()
        || text.Any(static letter => char.GetUnicodeCategory(letter) is UnicodeCategory.Format or UnicodeCategory.Control);

    /// <summary>Returns why a rule probably selects nobody; null if it looks right.</summary>
    public static string? DoubtAbout(LimitRule rule) => rule switch
    {
        { Value: LimitRule.Everybody } => null,
        { Network: { } network } => network.PrefixLength is 32 or 128 && network.BaseAddress.GetAddressBytes().All(static part => part == 0)
            ? "is no client's address; write 'network *' for everybody"
            : null,
        _ when DoubtAboutEncoding(rule.Value) is { } doubt => doubt,
        _ when HasInvisibleLetter(rule.Value) => "has an invisible character",
        _ when rule.Value.AsSpan(rule.Value.StartsWith("*.", StringComparison.Ordinal) ? 1 : 0).ContainsAny('*', '?') =>
            "matches only exactly this name, since only a lone * is a wildcard",
        { Target: LimitTarget.Certificate } when rule.Value.Contains('=', StringComparison.Ordinal) =>
            "has no CN, and certificates are matched by their common name",
        _ when rule.Value.AsSpan().ContainsAny(",;|") => "matches only exactly this name; give each client a line of its own",
        _ when rule.Value is ['\'' or '`' or '<' or '[' or '$', ..] or [.., '\'' or ':'] => "matches only a name with this punctuation",
        { Target: LimitTarget.User } when IsAddress(rule.Value.Split('/')[0]) => "is an address; write 'network' for that",
        { Target: LimitTarget.User } when CommonNameIn(rule.Value) is not null => "is a subject; write 'certificate' for that",
        { Target: LimitTarget.Certificate } when Path.GetExtension(rule.Value) is ".pem" or ".crt" =>
            "is a file, and certificates are matched by their common name",
        _ => null,
    };

    /// <summary>Decoding leaves U+FFFD for a letter of another encoding, such as Windows-1252.</summary>
    public static string? DoubtAboutEncoding(string name) =>
        name.Contains('\uFFFD', StringComparison.Ordinal) ? "matches nothing, because the file is not saved as UTF-8" : null;

    private static bool EndsAttribute(string word) => word.EndsWith(',') || word.StartsWith("subject", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the last CN of a subject as openssl prints it: <c>subject=O = a, CN = b</c> or <c>/O=a/CN=b</c>.</summary>
    private static string? CommonNameIn(string subject)
    {
        var text = subject.StartsWith("subject", StringComparison.OrdinalIgnoreCase) && subject[7..] is ['=' or ':', .. var rest]
            ? rest.Trim()
            : subject;
        string? name = null;
        var isName = false;
        var separator = text.StartsWith('/') ? '/' : ',';
        foreach (var part in text.Split(separator))
        {
            if (part.Split('=', count: 2) is [var type, var value])
            {
                isName = type.Trim().Equals("CN", StringComparison.OrdinalIgnoreCase);
                name = isName ? value : name;
            }
            else if (isName)
            {
                name = $"{name?.TrimEnd('\\')}{separator}{part}"; // The separator is a part of the name.
            }
        }

        // A further '=' is a mistyped limit.
        var isSubject = text.Split(separator).All(static part => part.AsSpan().Count('=') <= 1);
        return isSubject && !string.IsNullOrWhiteSpace(name) ? name.Trim() : null;
    }

    /// <summary>.NET would also read "10.1" as an address.</summary>
    private static bool IsAddress(string text) =>
        (text.Contains(':', StringComparison.Ordinal) || text.AsSpan().Count('.') == 3) && IPAddress.TryParse(text, out _);

    private static IPNetwork NetworkOf(string text)
    {
        var parts = text.Split('/', count: 2);
        var isIPv6 = text.Contains(':', StringComparison.Ordinal);

        // .NET reads a number with a leading zero as octal.
        var address = isIPv6 ? parts[0] : string.Join('.', parts[0].Split('.').Select(
            static part => byte.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? $"{number}" : part));
        var bits = parts.ElementAtOrDefault(1) ?? (isIPv6 ? "128" : "32");
        if (!IsAddress(address) || !IPNetwork.TryParse($"{address}/{bits}", out var network))
        {
            throw new FormatException($"'{text}' is neither an address nor a network such as 10.0.0.0/8");
        }

        return network is { BaseAddress.IsIPv4MappedToIPv6: true, PrefixLength: >= MappedPrefixBits }
            ? new IPNetwork(network.BaseAddress.MapToIPv4(), network.PrefixLength - MappedPrefixBits)
            : network;
    }
}
