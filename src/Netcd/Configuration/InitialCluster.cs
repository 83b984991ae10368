using System.Diagnostics.CodeAnalysis;
using Netcd.Host.Ports;

namespace Netcd.Configuration;

/// <summary>The members of a cluster being bootstrapped or joined, as "name=url" pairs. A name may repeat.</summary>
internal sealed class InitialCluster
{
    private readonly SortedList<string, List<string>> _urls = new(StringComparer.Ordinal);

    private InitialCluster()
    {
    }

    public IList<string> Names => _urls.Keys;

    /// <summary>Parses the value of --initial-cluster.</summary>
    public static bool TryParse(
        string text, [NotNullWhen(true)] out InitialCluster? cluster, [NotNullWhen(false)] out string? problem)
    {
        cluster = null;
        var result = new InitialCluster();
        foreach (var pair in text.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            var equals = pair.IndexOf('=', StringComparison.Ordinal);
            var name = (equals < 0 ? "" : pair[..equals]).Trim();
            if (name.Length == 0)
            {
                problem = pair.Contains("://", StringComparison.Ordinal)
                    ? $"{pair.Trim()} has no name"
                    : $"{pair.Trim()} has no URL";
                return false;
            }

            if (!HostUrl.TryParse(pair[(equals + 1)..], out var url, out problem))
            {
                return false;
            }

            if (!result._urls.TryGetValue(name, out var urls))
            {
                result._urls.Add(name, urls = []);
            }

            urls.Add(url.ToString());
            urls.Sort(StringComparer.Ordinal);
        }

        (cluster, problem) = (result, null);
        return true;
    }

    /// <summary>The peer URLs of a member, sorted; empty if the cluster does not list it.</summary>
    public IReadOnlyList<string> UrlsOf(string name) => _urls.TryGetValue(name, out var urls) ? urls : [];

    /// <summary>The peer URLs of all members.</summary>
    public IEnumerable<string> AllUrls => _urls.Values.SelectMany(urls => urls);

    public bool HasDuplicateUrl() => AllUrls.GroupBy(url => url).Any(same => same.Count() > 1);

    public override string ToString() =>
        string.Join(',', _urls.SelectMany(member => member.Value.Select(url => $"{member.Key}={url}")));
}
