using System.Text.RegularExpressions;
using Netcd.Ctl.Tests.Certificates;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Advice;

/// <summary>Real members n1 to n3 with a backup, a key and users, and an operator who does only what messages say.</summary>
internal sealed class AdvisedCluster(AdviceSetup setup) : IDisposable
{
    private static readonly TimeSpan Deadline = 4 * Poll.Deadline;
    private static readonly string Program = ServerProgram.Netcd(typeof(AdvisedCluster).Assembly).Path;

    private readonly CertWorkspace _certs = new();
    private readonly Dictionary<string, ChildProcess> _processes = [];
    private readonly Dictionary<string, string> _logsOfKilled = [];
    private readonly Dictionary<string, string> _variables = [];
    private readonly Dictionary<(string Name, string Flag), string> _flags = [];
    private readonly Dictionary<string, (int Client, int Peer)> _ports =
        ((string[])["n1", "n2", "n3", "n4"]).ToDictionary(static name => name, static _ => (FreePorts.Take(), FreePorts.Take()));

    private string[] _founders = [];
    private int _paths;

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

    public string NewPath() => PathOf($"path{_paths++}");

    public string DataOf(string name) => PathOf($"{name}.etcd");

    public string DbOf(string name) => Path.Combine(DataOf(name), "member", "snap", "db");

    public string WalOf(string name) => Path.Combine(DataOf(name), "member", "wal");

    public string SegmentOf(string name) => Directory.GetFiles(WalOf(name), "*.wal").Single();

    public string UrlOf(string name) => $"{Scheme}://127.0.0.1:{_ports[name].Client}";

    public string PeerUrlOf(string name) => $"{Scheme}://127.0.0.1:{_ports[name].Peer}";

    public string ListOf(params string[] names) => string.Join(',', names.Select(name => $"{name}={PeerUrlOf(name)}"));

    public string FileOf(string name) => _certs.PathOf($"members/{name}/netcd.yml");

    public async Task BootstrapAsync(string[] names, params string[] flags)
    {
        await PrepareAsync(names, flags);
        Array.ForEach(names, name => Start(name));
        await Task.WhenAll(names.Select(name => UntilAsync("n1", "member list", UrlOf(name)))); // Advice depends on who has started.
        await FillAsync();
    }

    /// <summary>Writes the settings of the first members.</summary>
    public async Task PrepareAsync(string[] names, params string[] flags)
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
        }

        Array.ForEach(names, name => Set(name, [$"--backup-url={Backup}", .. flags]));
    }

    /// <summary>Writes the key and the users.</summary>
    public async Task FillAsync()
    {
        await UntilAsync("n1", "put key precious", "OK");
        string[] users =
        [
            setup == AdviceSetup.CertificateRoot ? "user add root --no-password" : "user add root:secret", "user grant-role root root",
            "user add app --no-password", "auth enable",
        ];
        foreach (var line in users)
        {
            await UntilDoneAsync("n1", line, "already exists");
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

    /// <summary>Changes a member's usual flags, or its file. <c>--flag=value</c> sets one, and <c>--flag</c> takes it away.</summary>
    public void Set(string name, params string[] flags)
    {
        foreach (var parts in flags.Select(static flag => flag.Split('=', count: 2)))
        {
            _flags.Remove((name, parts[0]));
            if (HasFiles)
            {
                SettingsFile.Set(FileOf(name), parts[0][2..], parts.ElementAtOrDefault(1));
            }
            else if (parts is [var flag, var value])
            {
                _flags[(name, flag)] = $"{flag}={value}";
            }
        }
    }

    /// <summary>Starts a member with its usual flags and these, after killing its last process.</summary>
    public ChildProcess Start(string name, params string[] flags)
    {
        Kill(name);
        string[] usual = HasFiles ? ["--config-file", FileOf(name)] :
        [
            "--name", name, "--data-dir", DataOf(name), "--listen-client-urls", UrlOf(name), "--advertise-client-urls", UrlOf(name),
            "--listen-peer-urls", PeerUrlOf(name), "--initial-advertise-peer-urls", PeerUrlOf(name), "--initial-cluster", ListOf(_founders),
            "--backup-url", Backup, .. _flags.Where(flag => flag.Key.Name == name).Select(static flag => flag.Value),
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

    /// <summary>Starts a member, and returns the groups of a pattern in its log. Then it kills the member.</summary>
    public async Task<string[]> ProvokeAsync(string name, string pattern)
    {
        Start(name);
        var groups = await AwaitLogAsync(name, pattern);
        Kill(name);
        return groups;
    }

    /// <summary>Starts a member with <c>--rejoin</c> and with what root has to log in.</summary>
    public void Rejoin(string name, string url)
    {
        SetRejoin(name, url);
        Start(name);
    }

    public void SetRejoin(string name, string url)
    {
        File.WriteAllText(PathOf("login"), _variables.GetValueOrDefault("ETCDCTL_USER"));
        Set(name, $"--rejoin={url}");
        Set(name, setup == AdviceSetup.CertificateRoot
            ? [$"--client-cert-file={_variables["ETCDCTL_CERT"]}", $"--client-key-file={_variables["ETCDCTL_KEY"]}"]
            : [$"--rejoin-login-file={PathOf("login")}"]);
    }

    public async Task RemoveAsync(string name, string through)
    {
        var id = Read(await UntilAsync(through, "member list", $"started, {name},"), $@"(\w+), started, {name},")[0];
        await UntilDoneAsync(through, $"member remove {id}", "not found");
    }

    /// <summary>Removes a member, and adds it again with an empty directory.</summary>
    public async Task ReplaceAsync(string name, string through)
    {
        Kill(name);
        await RemoveAsync(name, through);
        MoveAway(DataOf(name));
        var printed = await UntilAsync(through, $"member add {name} --peer-urls {PeerUrlOf(name)}", "ETCD_");
        Set(name, "--initial-cluster-state=existing", $"--initial-cluster={Read(printed, "ETCD_INITIAL_CLUSTER=\"(.*)\"")[0]}");
        Start(name);
    }

    /// <summary>Kills n1, and starts it on another directory at the path of its own.</summary>
    public void StartOn(string directory)
    {
        Kill("n1");
        MoveAway(DataOf("n1"));
        Directory.Move(directory, DataOf("n1"));
        Start("n1");
    }

    /// <summary>Restores n1 from a source, and starts it.</summary>
    public async Task<CtlResult> RestoreAsync(string source)
    {
        var output = NewPath();
        var result = await RunAsync("n1", $"restore {source} --initial-cluster {ListOf("n1")} --output-dir {output}");
        Assert.True(result.ExitCode == 0, $"{source}: {result}");
        StartOn(Path.Combine(output, "n1"));
        return result;
    }

    /// <summary>Returns where a file or a directory is now.</summary>
    public string MoveAway(string path)
    {
        var away = NewPath();
        if (Path.Exists(path))
        {
            Directory.Move(path, away);
        }

        return away;
    }

    public async Task<string> CopyAsync(string path)
    {
        var copy = NewPath();
        Assert.Equal(0, (await ChildProcess.RunAsync(Installed.Find("cp"), ["-a", path, copy], new Dictionary<string, string>())).Status);
        return copy;
    }

    /// <summary>Writes the values <c>&lt;first&gt;</c> and <c>&lt;last&gt;</c>, and waits until each <c>db</c> has them.</summary>
    public async Task StoreAsync()
    {
        await UntilAsync("n1", "put k1 <first>", "OK");
        await UntilAsync("n1", "put k2 <last>", "OK");
        await UntilInDbAsync("<last>");
        await UntilAsync("n1", "put next <next>", "OK");
        await UntilInDbAsync("<next>"); // The commit before it has ended.

        Task UntilInDbAsync(string value) => Poll.UntilAsync(
            $"db has {value}", () => Task.FromResult(_processes.Keys.All(name => FileText.Has(DbOf(name), value)) ? "" : null), Logs,
            Deadline);
    }

    public async Task AwaitBackupAsync()
    {
        // Users have no revision, so a write follows them.
        var revision = Read(await UntilAsync("n1", "put saved 1 -w json", "revision"), "\"revision\":(\\d+)")[0];
        await UntilAsync("n1", $"archive list --backup-url {Backup}", $"(revision {revision},");
    }

    public void KillAll() => _processes.Keys.ToList().ForEach(Kill);

    public void Kill(string name)
    {
        if (_processes.Remove(name, out var process))
        {
            process.Dispose();
            _logsOfKilled[name] = process.Errors;
        }
    }

    public async Task<string[]> AwaitLogAsync(string name, string pattern) => Read(
        await Poll.UntilAsync(
            $"{name} logs {pattern}", () => Task.FromResult(LogOf(name) is var log && Regex.IsMatch(log, pattern) ? log : null),
            () => LogOf(name), Deadline),
        pattern);

    public bool HasLogged(string name, string text) => LogOf(name).Contains(text, StringComparison.Ordinal);

    public Task AwaitAnyLogAsync(string pattern) =>
        Poll.UntilAsync($"a member logs {pattern}", () => Task.FromResult(Regex.IsMatch(Logs(), pattern) ? "" : null), Logs, Deadline);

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
    public async Task<string> UntilAsync(string name, string line, string text, string api = "3") =>
        (await RepeatAsync(name, line, api, result => result.Output.Contains(text, StringComparison.Ordinal))).Output;

    /// <summary>Repeats a command until a result is accepted.</summary>
    public Task<CtlResult> RepeatAsync(string name, string line, string api, Func<CtlResult, bool> accepts)
    {
        CtlResult? last = null;
        return Poll.UntilAsync(
            $"{line} has its result", async () => accepts(last = await RunAsync(name, line, api)) ? last : null, () => $"{last}\n{Logs()}",
            Deadline);
    }

    public async Task AssertKeysAndUsersAsync(string name)
    {
        await UntilAsync(name, "get key", "key\nprecious\n");
        Assert.Equal("app\nroot\n", await UntilAsync(name, "user list", "root"));
        await UntilAsync(name, "auth status", "Authentication Status: true");
        await UntilAsync(name, "put later 1", "OK");
    }

    /// <summary>Also finds the values of <see cref="StoreAsync"/>.</summary>
    public async Task AssertStoredAsync(params string[] names)
    {
        foreach (var name in names)
        {
            Assert.Equal("<first>\n<last>\nprecious\n", await UntilAsync(name, "get k --prefix --print-value-only", "precious"));
            await AssertKeysAndUsersAsync(name);
        }
    }

    public void Dispose()
    {
        KillAll();
        _certs.Dispose();
    }

    /// <summary>An election can take the response to a change. The next attempt then has the given error.</summary>
    public Task<CtlResult> UntilDoneAsync(string name, string line, string error) =>
        RepeatAsync(name, line, api: "3", result => result.ExitCode == 0 || result.Errors.Contains(error, StringComparison.Ordinal));

    /// <summary>Returns the log of a member's last process, also after it was killed.</summary>
    private string LogOf(string name) => _processes.TryGetValue(name, out var process) ? process.Errors : _logsOfKilled[name];

    private string Logs() => string.Concat(_processes.Select(static process => $"--- {process.Key}\n{process.Value.Errors}"));
}
