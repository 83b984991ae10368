using System.Diagnostics.CodeAnalysis;
using Netcd.Host.Ports;

namespace Netcd.Configuration;

/// <summary>
/// A comma-separated list of <see cref="HostUrl"/>, sorted by text as in etcd. Empty only if read by <see cref="ReadOptional"/>.
/// </summary>
internal sealed class HostUrlList
{
    private readonly HostUrl[] _urls;

    private HostUrlList(HostUrl[] urls) => _urls = urls;

    public IReadOnlyList<HostUrl> Urls => _urls;

    public IReadOnlyList<string> Texts => [.. _urls.Select(url => url.ToString())];

    /// <summary>A <see cref="Flags.FlagReader{T}"/>.</summary>
    public static bool Read(
        string text, [NotNullWhen(true)] out HostUrlList? value, [NotNullWhen(false)] out string? problem)
    {
        value = null;
        var urls = new List<HostUrl>();
        foreach (var part in text.Split(','))
        {
            if (!HostUrl.TryParse(part, out var url, out problem))
            {
                problem += " (give URLs of the form http://host:port, separated by commas)";
                return false;
            }

            urls.Add(url);
        }

        problem = null;
        value = new HostUrlList([.. urls.OrderBy(url => url.ToString(), StringComparer.Ordinal)]);
        return true;
    }

    /// <summary>Like <see cref="Read"/>, but allows an empty list.</summary>
    public static bool ReadOptional(
        string text, [NotNullWhen(true)] out HostUrlList? value, [NotNullWhen(false)] out string? problem)
    {
        if (text.Length > 0)
        {
            return Read(text, out value, out problem);
        }

        (value, problem) = (new HostUrlList([]), null);
        return true;
    }

    public override string ToString() => string.Join(',', Texts);
}
