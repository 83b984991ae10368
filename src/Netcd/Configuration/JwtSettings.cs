using Netcd.Api.V3.Auth;
using Netcd.Flags;
using Netcd.GoText;

namespace Netcd.Configuration;

/// <summary>The options in <c>--auth-token jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m</c>. Immutable.</summary>
/// <param name="Algorithm">One of <see cref="JwtKey.Algorithms"/>.</param>
/// <param name="PublicKeyFile">Empty if there is none.</param>
/// <param name="PrivateKeyFile">Empty if there is none.</param>
/// <param name="Ttl">Null for the default.</param>
internal sealed record JwtSettings(string Algorithm, string PublicKeyFile, string PrivateKeyFile, TimeSpan? Ttl)
{
    private const string Example = "jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m";

    private static readonly string[] KnownOptions = ["sign-method", "pub-key", "priv-key", "ttl"];

    /// <summary>The names of options that etcd does not know either. It ignores them with a warning.</summary>
    public IReadOnlyList<string> UnknownOptions { get; init; } = [];

    public bool UsesSecret => Algorithm[0] == 'H';

    /// <summary>Parses the flag. Returns null for simple tokens, and if there is a problem.</summary>
    public static JwtSettings? Parse(string text, out string? problem)
    {
        var parts = text.Split(',');
        var options = new Dictionary<string, string>(StringComparer.Ordinal);
        problem = parts[0] is "simple" or "" or "jwt"
            ? null
            : $"unknown token type {StrayText.Sanitize(parts[0])} (give simple or {Example})";
        foreach (var part in parts.Skip(1))
        {
            problem ??= part.Split('=') is not [var name, var value] ? $"an option is not name=value (give a list such as {Example})"
                : !options.TryAdd(name, value) ? $"the option {StrayText.Sanitize(name)} is given twice (remove one)"
                : null;
        }

        if (problem is not null || parts[0] != "jwt")
        {
            return null;
        }

        var ttlText = options.GetValueOrDefault("ttl", "");
        var settings = new JwtSettings(
            options.GetValueOrDefault("sign-method", ""), options.GetValueOrDefault("pub-key", ""),
            options.GetValueOrDefault("priv-key", ""),
            GoDuration.TryParse(ttlText, out var ttl) && ttl > TimeSpan.Zero ? ttl : null)
        {
            UnknownOptions = [.. options.Keys.Except(KnownOptions)],
        };
        problem = settings switch
        {
            _ when !JwtKey.Algorithms.Contains(settings.Algorithm) =>
                $"sign-method is missing or unknown (give one of {string.Join(", ", JwtKey.Algorithms)})",
            { UsesSecret: true, PrivateKeyFile: "" } => $"{settings.Algorithm} has no secret (give its file as priv-key)",
            { PublicKeyFile: "", PrivateKeyFile: "" } => "there is no key (give priv-key, or pub-key alone to only verify tokens)",
            { Ttl: null } when ttlText.Length > 0 => $"invalid ttl {StrayText.Sanitize(ttlText)} (give a positive time such as 5m)",
            _ => null,
        };
        return problem is null ? settings : null;
    }
}
