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

        await Task.WhenAll(
            WalkAsync(down, "", $"no member accepts connections at {down}: connection refused."),
            WalkAsync(down, "--api 3", $"no member accepts connections at {down}: connection refused."),
            WalkAsync(secure, $"--cacert {_files.UntrustedAuthority.File}", $"the certificate of the member at {secure} is not trusted: "),
            WalkAsync(secure, $"--cacert {ca}", $"the member at {secure} has closed the connection. It probably wants a client cert"),
            WalkAsync(options.ClientUrl, "--user root:wrong", "etcdserver: authentication failed, invalid user ID or password. Check"),
            AssertV3Async(down, "get k", 1), AssertV3Async(down, "put k v", 1), AssertV3Async(down, "lease list", 2),
            AssertV3Async(down, $"snapshot save {_files.Child("saved.db")}", 5));
    }

    /// <summary>Without flags for longer timeouts, since those would end the commands that have none.</summary>
    private static async Task AssertV3Async(string endpoint, string line, int exitCode)
    {
        string[] timeouts = line[0] is 'g' or 'p' ? ["--timeout", "30s", "--total-timeout", "30s"] : [];
        var result = await Netcdctl.RunAsync("netcdctl", ["--endpoints", endpoint, .. timeouts, .. line.Split(' ')], input: "");

        Assert.True(result.ExitCode == exitCode, $"{line}: {result}");
        Assert.Contains($"no member accepts connections at {endpoint}", LastLine(result), StringComparison.Ordinal);
    }

    private static string LastLine(CtlResult result) => result.Errors.TrimEnd().Split('\n')[^1];

    private async Task WalkAsync(string endpoint, string flags, string message)
    {
        var results = await Task.WhenAll(
            from command in _arguments
            where flags != "--api 3" || Declared.Own[command.Key].Flags.Any(static flag => flag.Name == "api")
            let line = $"{command.Key} {command.Value.Replace("ENDPOINT", endpoint)} {flags}"
            select RunAsync(line));

        var odd = results.Where(one =>
            one.Result.ExitCode != 2 || !LastLine(one.Result).StartsWith($"Error:  {message}", StringComparison.Ordinal));
        Assert.True(!odd.Any(), string.Join('\n', odd));
        Assert.Single(results.Select(static one => LastLine(one.Result)).Distinct());

        async Task<(string Line, CtlResult Result)> RunAsync(string line) =>
            (line, await Netcdctl.RunAtAsync(endpoint, line.Split(' ', StringSplitOptions.RemoveEmptyEntries)));
    }
}
