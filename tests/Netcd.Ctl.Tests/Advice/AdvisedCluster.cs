using System.Text.RegularExpressions;
using Netcd.Ctl.Tests.Certificates;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Advice;

/// <summary>Real members n1 and n2 with a backup, a key and users, and an operator who does only what messages say.</summary>
internal sealed class AdvisedCluster(AdviceSetup setup) : IDisposable
{
    private static readonly string Program = ServerProgram.Netcd(typeof(AdvisedCluster).Assembly).Path;

    private readonly CertWorkspace _certs = new();
    private readonly Dictionary<string, ChildProcess> _processes = [];
    private readonly Dictionary<string, string> _variables = [];
    private readonly Dictionary<string, (int Client, int Peer)> _ports = new()
    {
        ["n1"] = (FreePorts.Take(), FreePorts.Take()),
        ["n2"] = (FreePorts.Take(), FreePorts.Take()),
    };

    private string[] _founders = [];

    public bool HasFiles => setup != AdviceSetup.Flags;

    public string Backup => PathOf("backup");

    private string Scheme => HasFiles ? "https" : "http";

    /// <summary>Returns the groups of a pattern that a message must have.</summary>
    public static string[] Read(string message, string pattern)
    {
        var match = Regex.Match(message, pattern);
        Assert.True(match.Success, $"No \"{pattern}\" in:\n{message}");
        return [.. match.Groups.Values.Skip(1).Select(static group => group.Value)];
    }

    public string PathOf(string name) => Path.Combine(_certs.Parent, name);

    public string DataOf(string name) => PathOf($"{name}.etcd");

    public string UrlOf(string name) => $"{Scheme}://127.0.0.1:{_ports[name].Client}";

    public string PeerUrlOf(string name) => $"{Scheme}://127.0.0.1:{_ports[name].Peer}";

    public string ListOf(params string[] names) => string.Join(',', names.Select(name => $"{name}={PeerUrlOf(name)}"));

    public string FileOf(string name) => _certs.PathOf($"members/{name}/netcd.yml");

    public async Task BootstrapAsync(string[] names, params string[] flags)
    {
        _founders = names;
        if (HasFiles)
        {
            await CertAsync(["init"], names, names);
            var client = setup == AdviceSetup.CertificateRoot ? "root" : "operator";
            await _certs.RunAsync("add-client", client);
            _variables["ETCDCTL_CACERT"] = _certs.PathOf("ca/client-ca.pem");
            _variables["ETCDCTL_CERT"] = _certs.PathOf($"clients/{client}/client.pem");
            _variables["ETCDCTL_KEY"] = _certs.PathOf($"clients/{client}/client-key.pem");
            foreach (var name in names)
            {
                await File.AppendAllLinesAsync(
                    FileOf(name), flags.Prepend($"--backup-url={Backup}").Select(static flag => string.Join(": ", flag[2..].Split('='))));
            }
        }

        Array.ForEach(names, name => Start(name, HasFiles ? [] : flags));
        await UntilAsync("n1", "put key precious", "OK");
        string[] users =
        [
            setup == AdviceSetup.CertificateRoot ? "user add root --no-password" : "user add root:secret", "user grant-role root root",
            "user add app --no-password", "auth enable",
        ];
        foreach (var line in users)
        {
            await SucceedAsync("n1", line, api: "3");
        }

        if (setup != AdviceSetup.CertificateRoot)
        {
            _variables["ETCDCTL_USER"] = "root:secret";
        }
    }

    public Task<CtlResult> CertAsync(string[] command, string[] cluster, string[] added) => _certs.RunAsync(
    [
        .. command, "--data-root", _certs.Parent, "--initial-cluster", ListOf(cluster),
        "--client-urls", string.Join(',', added.Select(name => $"{name}={UrlOf(name)}")),
    ]);

    /// <summary>Starts a member with its usual flags and these, after killing its last process.</summary>
    public ChildProcess Start(string name, params string[] flags)
    {
        Kill(name);
        string[] usual = HasFiles ? ["--config-file", FileOf(name)] :
        [
            "--name", name, "--data-dir", DataOf(name), "--listen-client-urls", UrlOf(name), "--advertise-client-urls", UrlOf(name),
            "--listen-peer-urls", PeerUrlOf(name), "--initial-advertise-peer-urls", PeerUrlOf(name), "--initial-cluster", ListOf(_founders),
            "--backup-url", Backup,
        ];
        return _processes[name] = ChildProcess.Start(Program, [.. usual, .. flags], new Dictionary<string, string>());
    }

    /// <summary>Starts a member with a switch. If it ignores that, its log says what to write in its file.</summary>
    public async Task StartWithAsync(string name, string flag)
    {
        Start(name, flag);
        if (HasFiles)
        {
            var key = (await AwaitLogAsync(name, $@"{flag} is ignored, .* \(write (\S+) there\)"))[0];
            await File.AppendAllTextAsync(FileOf(name), $"{key}: true\n");
            Start(name);
        }
    }

    public void Kill(string name)
    {
        if (_processes.Remove(name, out var process))
        {
            process.Dispose();
        }
    }

    public async Task<string[]> AwaitLogAsync(string name, string pattern) => Read(
        await Poll.UntilAsync(
            $"{name} logs {pattern}", () => Task.FromResult(_processes[name].Errors is var log && Regex.IsMatch(log, pattern) ? log : null),
            () => _processes[name].Errors),
        pattern);

    /// <summary>Runs a command as root. By default it has no <c>ETCDCTL_API</c>, like one that was copied from a message.</summary>
    public Task<CtlResult> RunAsync(string name, string line, string api = "") => Netcdctl.RunAsync(
        "netcdctl", ["--endpoints", string.Join(',', name.Split(',').Select(UrlOf)), .. Netcdctl.TimeoutFlags, .. line.Split(' ')],
        input: "", new Dictionary<string, string>(_variables) { ["ETCDCTL_API"] = api });

    public async Task<string> SucceedAsync(string name, string line, string api = "")
    {
        var result = await RunAsync(name, line, api);
        Assert.True(result.ExitCode == 0, $"{line}: {result}");
        return result.Output;
    }

    /// <summary>Repeats a command until it prints a text.</summary>
    public async Task<string> UntilAsync(string name, string line, string text, string api = "3")
    {
        CtlResult? last = null;
        return await Poll.UntilAsync(
            $"{line} prints {text}",
            async () => (last = await RunAsync(name, line, api)).Output.Contains(text, StringComparison.Ordinal) ? last.Output : null,
            () => $"{last}\n{string.Concat(_processes.Values.Select(static process => process.Errors))}",
            2 * Poll.Deadline);
    }

    public async Task AssertKeysAndUsersAsync(string name)
    {
        await UntilAsync(name, "get key", "key\nprecious\n");
        Assert.Equal("app\nroot\n", await SucceedAsync(name, "user list", api: "3"));
        Assert.StartsWith("Authentication Status: true", await SucceedAsync(name, "auth status"), StringComparison.Ordinal);
        await SucceedAsync(name, "put later 1");
    }

    public void Dispose()
    {
        _processes.Keys.ToList().ForEach(Kill);
        _certs.Dispose();
    }
}
