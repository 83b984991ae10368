using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>The comma-separated values of a flag, each for all members or, as <c>member=value</c>, for one.</summary>
internal sealed class MemberValues(string flag, IEnumerable<string> texts)
{
    /// <summary>The member is empty if a value names none.</summary>
    public IReadOnlyList<(string Member, string Value)> All { get; } =
    [
        .. texts.SelectMany(text => Unquote(text).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .Select(part => part.Split('=', count: 2, StringSplitOptions.TrimEntries))
            .Select(pair => (pair.Length == 2 ? pair[0] : "", pair[^1])),
    ];

    /// <summary>Reads a list flag, which may name only these members.</summary>
    public static MemberValues Of(Invocation call, string flag, IReadOnlyList<string> members)
    {
        var values = new MemberValues(flag, call.Flags.List(flag));
        var unknown = values.All.Select(value => value.Member).FirstOrDefault(member => member.Length > 0 && !members.Contains(member));
        return unknown is null
            ? values
            : throw CommandException.Usage($"--{flag} names {unknown}, but this command makes no certificate for such a member");
    }

    public IReadOnlyList<HostName> HostsOf(string member) => [.. ValuesOf(member).Select(value => HostName.Parse(flag, value))];

    public IReadOnlyList<HttpsUrl> UrlsOf(string member) => [.. ValuesOf(member).Select(value => HttpsUrl.Parse(flag, value))];

    private IEnumerable<string> ValuesOf(string member) =>
        All.Where(value => value.Member.Length == 0 || value.Member == member).Select(value => value.Value);

    /// <summary>cmd.exe passes single quotes on, and a value from a file may have double ones and a byte order mark.</summary>
    private static string Unquote(string text)
    {
        var trimmed = text.TrimStart('\uFEFF').Trim();
        return trimmed is ['"', .., '"'] or ['\'', .., '\''] ? trimmed[1..^1] : trimmed;
    }
}
