using Netcd.Ctl.Output;
using Netcd.GoText;
using Netcd.Server.Backup;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The members that <c>restore</c> creates.</summary>
internal static class InitialClusterFlag
{
    /// <summary>Parses <c>--initial-cluster</c>. A member with several URLs is listed once per URL.</summary>
    /// <exception cref="CommandException">The value is invalid.</exception>
    public static IReadOnlyList<RestoredMember> Parse(string text)
    {
        var pairs = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(part => part.Split('=', count: 2)).ToArray();
        foreach (var pair in pairs)
        {
            if (pair.Length < 2 || pair[0].Length == 0)
            {
                throw InvalidFlag($"\"{string.Join('=', pair)}\" is not name=URL, such as n1=http://10.0.0.1:2380");
            }

            if (pair[0] is "." or ".." || pair[0].Contains('/', StringComparison.Ordinal))
            {
                throw InvalidFlag($"the name {pair[0]} can't be that of a directory");
            }

            if (!IsPeerUrl(pair[1]))
            {
                throw InvalidFlag($"{pair[1]} is not the peer URL of a member, such as http://10.0.0.1:2380");
            }
        }

        var members = pairs.GroupBy(pair => pair[0], pair => pair[1])
            .Select(urls => new RestoredMember(urls.Key, [.. urls.Order(StringComparer.Ordinal)])).ToArray();
        return members.Length == 0 ? throw InvalidFlag("it names no member")
            : pairs.GroupBy(pair => pair[1]).FirstOrDefault(urls => urls.Count() > 1) is { } duplicate
                ? throw InvalidFlag($"{duplicate.Key} is there twice")
            : members;
    }

    private static CommandException InvalidFlag(string problem) => new(ExitCode.BadArguments, $"Error:  --initial-cluster: {problem}");

    private static bool IsPeerUrl(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme switch
    {
        "http" or "https" => url.PathAndQuery == "/" && text.EndsWith($":{url.Port}", StringComparison.Ordinal),
        "unix" or "unixs" => GoUrl.ValidateMemberUrl(text).Length == 0,
        _ => false,
    };
}
