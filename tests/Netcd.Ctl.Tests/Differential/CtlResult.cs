using System.Text.RegularExpressions;
using Netcd.Ctl.V2.Users;

namespace Netcd.Ctl.Tests.Differential;

/// <summary>The exit code and output of a call.</summary>
internal sealed partial record CtlResult(int ExitCode, string Output, string Errors)
{
    /// <summary>
    /// Removes what may differ between runs or programs: times, the leader, a new member's ID and its position in the list (which is
    /// sorted by ID). Also removes stty's errors from etcdctl hiding a password that is not typed at a terminal, the endpoint that
    /// netcdctl puts before each error, and the prefix that Go adds when the server rejects the connection before the request is sent.
    /// </summary>
    public CtlResult Normalize()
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
