using System.Text.RegularExpressions;
using Netcd.Ctl.Users;

namespace Netcd.Ctl.Tests.Differential;

/// <summary>What a call gave.</summary>
internal sealed partial record Outcome(int ExitCode, string Output, string Errors)
{
    /// <summary>
    /// Without what depends on the moment or on chance: times, which member leads, the ID of a new member, and its place among the
    /// others, which follows the ID. Without the complaints of stty, with which etcdctl tries to hide a password that comes from no
    /// terminal. And without the endpoint that netcdctl names in front of each error, and what Go puts there when the server refuses
    /// the connection before the request is on its way.
    /// </summary>
    public Outcome Comparable()
    {
        var leaders = Output.Split("isLeader=true").Length - 1;
        var output = Leader().Replace(Times().Replace(Output, "$1..."), $"{leaders} of them");
        return this with
        {
            Output = Members().Replace(output, static found => string.Join(',', found.Value.Split(',').Order(StringComparer.Ordinal))),
            Errors = string.Concat(Endpoint().Replace(Errors, "").Split('\n')
                .Where(line => !line.StartsWith("stty:", StringComparison.Ordinal))
                .Where(line => !line.Contains(OpenV3Warning.Problem, StringComparison.Ordinal)) // Only netcdctl warns of this.
                .Select(line => line + "\n")),
        };
    }

    public override string ToString() => $"exit {ExitCode}\n{Indent("out", Output)}{Indent("err", Errors)}";

    private static string Indent(string name, string text) =>
        string.Concat(text.Split('\n').Select(line => $"    {name} |{line}\n"));

    [GeneratedRegex("(\"expiration\":\"|\"ttl\":|TTL: |with ID )[^\", }\n]+")]
    private static partial Regex Times();

    [GeneratedRegex("(?<=error #[0-9]+: )(https?://[^ ]+: |(net/http: HTTP/1.x transport connection broken: )?readLoopPeekFailLocked: )")]
    private static partial Regex Endpoint();

    [GeneratedRegex("(?<=isLeader=)(true|false)")]
    private static partial Regex Leader();

    [GeneratedRegex("(?<=ETCD_INITIAL_CLUSTER=\")[^\"]+")]
    private static partial Regex Members();
}
