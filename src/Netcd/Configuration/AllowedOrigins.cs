using System.Diagnostics.CodeAnalysis;
using Netcd.Api;

namespace Netcd.Configuration;

/// <summary>The CORS allow list: comma-separated origins. "*" allows all, and an empty list none.</summary>
internal sealed class AllowedOrigins
{
    private AllowedOrigins(string[] origins) => Origins = origins;

    /// <summary>Each is "*" or "scheme://host[:port]". A list of just "*" allows all.</summary>
    public IReadOnlyList<string> Origins { get; }

    /// <summary>A <see cref="Flags.FlagReader{T}"/>.</summary>
    public static bool Read(
        string text, [NotNullWhen(true)] out AllowedOrigins? value, [NotNullWhen(false)] out string? problem)
    {
        (value, problem) = (null, null);
        var origins = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        foreach (var origin in origins)
        {
            if (!Cors.IsOrigin(origin))
            {
                problem = $"{origin} is no origin (give * or origins such as http://example.com, separated by commas)";
                return false;
            }
        }

        value = new AllowedOrigins(origins.Contains("*") ? ["*"] : origins);
        return true;
    }
}
