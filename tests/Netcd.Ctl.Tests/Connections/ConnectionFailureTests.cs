using Netcd.Ctl.Tests.CommandLine;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Connections;

/// <summary>Walks all of netcdctl's own commands with each reason for which they cannot connect.</summary>
[Trait("Tier", "Integration")]
public sealed class ConnectionFailureTests : IDisposable
{
    /// <summary>The commands that need no cluster, and those whose result is a report on its health.</summary>
    private static readonly string[] Others =
    [
        "cert init", "cert add-client", "cert add-member", "cert renew", "archive status", "archive list", "archive verify",
        "archive keep", "archive delete", "archive dismiss", "restore", "verify", "repair", "recover", "dump", "completion", "doctor",
        "endpoint health",
    ];

    private readonly CertificateFolder _files = new();
    private readonly Dictionary<string, string> _arguments;

    public ConnectionFailureTests()
    {
        File.WriteAllText(_files.Child("keys.json"), """{"a": "1"}""");
        _arguments = new()
        {
            ["export"] = "/a",
            ["import"] = $"{_files.Child("keys.json")} /a",
            ["copy"] = "/a --once --to ENDPOINT --to-key /b",
            ["edit"] = "/a",
            ["top"] = "--count 1",
            ["bench"] = "",
            ["du"] = "",
            ["migrate"] = "/_hidden --once",
            ["archive changes"] = "/a",
            ["undo"] = "/a/ --revision 1",
            ["diff"] = "/a --revision 1",
            ["scrub"] = "",
            ["trial begin"] = $"--backup-url {_files.Child("backup")} --dry-run",
            ["trial report"] = "",
            ["trial end"] = "",
        };
    }

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Each_cause_has_one_message_and_one_exit_code()
    {
        Assert.Equal(Declared.Own.Keys.Order(), _arguments.Keys.Concat(Others).Order());
        var (ca, good) = (_files.Authority.File, _files.Good);
        var options = new ServerOptions
        {
            DataDir = _files.Child("data"),
            SecureClientPort = FreePorts.Take(),
            Extra = ["--cert-file", good.CertFile, "--key-file", good.KeyFile, "--trusted-ca-file", ca, "--bcrypt-cost=4"],
        };
        using var server = await ServerProcess.StartAsync(ServerProgram.Etcd, options);
        Assert.Equal(0, (await Netcdctl.RunAtAsync(options.ClientUrl, "set", "/_hidden/key", "value")).ExitCode);
        Assert.Equal(0, (await Netcdctl.RunAtAsync(options.ClientUrl, "user", "add", "root:right")).ExitCode);
        Assert.Equal(0, (await Netcdctl.RunAtAsync(options.ClientUrl, "auth", "enable", "--api", "3")).ExitCode);
        var (down, secure) = ($"http://127.0.0.1:{FreePorts.Take()}", options.SecureClientUrl);
        var missing = $"no member accepts connections at {down}: connection refused.";

        var odd = await Task.WhenAll(
            WalkAsync(down, "", missing),
            WalkAsync(down, "--api 3", missing),
            WalkAsync(secure, $"--cacert {_files.UntrustedAuthority.File}", $"the certificate of the member at {secure} is not trusted: "),
            WalkAsync(secure, $"--cacert {ca}", $"the member at {secure} has closed the connection. It probably wants a client cert"),
            WalkAsync(options.ClientUrl, "--user root:wrong", "etcdserver: authentication failed, invalid user ID or password. Check"),
            RunV3Async(down, "get k", 1, missing), RunV3Async(down, "put k v", 1, missing), RunV3Async(down, "lease list", 2, missing),
            RunV3Async(down, $"snapshot save {_files.Child("saved.db")}", 5, missing),
            RunV3Async($"{secure},{down}", $"put k v --cacert {ca}", 1, "wants a client certificate"));

        Assert.True(odd.All(static text => text == ""), string.Join('\n', odd));
    }

    /// <summary>Returns the result if it is wrong. A command without a timeout gets none, since that would hide its own.</summary>
    private static async Task<string> RunV3Async(string endpoints, string line, int exitCode, string message)
    {
        string[] timeouts = line[0] is 'g' or 'p' ? ["--timeout", "30s", "--total-timeout", "30s"] : [];
        var result = await Netcdctl.RunAsync("netcdctl", ["--endpoints", endpoints, .. timeouts, .. line.Split(' ')], input: "");
        return result.ExitCode == exitCode && LastLine(result).Contains(message, StringComparison.Ordinal) ? "" : $"{line}: {result}";
    }

    private static string LastLine(CtlResult result) => result.Errors.TrimEnd().Split('\n')[^1];

    /// <summary>Returns the results that lack the message, or differ from the first one.</summary>
    private async Task<string> WalkAsync(string endpoint, string flags, string message)
    {
        var results = await Task.WhenAll(
            from command in _arguments
            where flags != "--api 3" || Declared.Own[command.Key].Flags.Any(static flag => flag.Name == "api")
            select RunAsync($"{command.Key} {command.Value.Replace("ENDPOINT", endpoint)} {flags}"));
        return string.Join('\n', results.Where(one => one.Result.ExitCode != 2 || LastLine(one.Result) != LastLine(results[0].Result)
            || !LastLine(one.Result).StartsWith($"Error:  {message}", StringComparison.Ordinal)));

        async Task<(string Line, CtlResult Result)> RunAsync(string line) =>
            (line, await Netcdctl.RunAtAsync(endpoint, line.Split(' ', StringSplitOptions.RemoveEmptyEntries)));
    }
}
