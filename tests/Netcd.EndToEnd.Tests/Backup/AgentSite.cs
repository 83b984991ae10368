using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Backup;

/// <summary>An operator's machine beside a cluster. It runs the backup agent, etcdctl and netcdctl.</summary>
internal sealed class AgentSite(ProcessCluster cluster) : IDisposable
{
    private ChildProcess? _agent;
    private string _earlierLog = "";

    public int Port { get; } = FreePorts.Take();

    public string Backup { get; init; } = $"{cluster.Folder}/backup";

    public string DataDir { get; init; } = $"{cluster.Folder}/agent";

    /// <summary>For the agent and for netcdctl, beside etcdctl's.</summary>
    public Dictionary<string, string> Variables { get; init; } = [];

    public ChildProcess Agent => _agent ?? throw new InvalidOperationException("The agent was never started.");

    /// <summary>The log of all its starts.</summary>
    public string Log => _earlierLog + _agent?.Errors;

    public static ProcessClusterOptions Etcds(ServerProgram etcd, int members) =>
        ProcessClusterOptions.Of(etcd with { Arguments = [] }, members) with { UsesV2 = false };

    /// <summary>Kills the agent if it runs, and starts it. Unless the flags say otherwise, it connects as etcdctl does.</summary>
    public void Start(params string[] flags)
    {
        Kill();
        _agent = ChildProcess.Start(
            TestServers.Netcd.Path, [.. Command(DataDir), $"--listen-metrics-urls=http://127.0.0.1:{Port}", .. flags], AllVariables());
    }

    public void Kill()
    {
        _earlierLog = Log;
        _agent?.Dispose();
        _agent = null;
    }

    /// <summary>Runs another agent, which must refuse to start, and returns what it has said.</summary>
    public async Task<string> RefuseAsync(params string[] flags)
    {
        var run = await ChildProcess.RunAsync(
            TestServers.Netcd.Path, [.. Command($"{DataDir}-{Guid.NewGuid()}"), .. flags], AllVariables());
        Assert.True(run.Status == 1, $"Exit code {run.Status}\n{run.Errors}");
        return run.Errors;
    }

    public async Task<RawResponse> GetAsync(string path)
    {
        using var connection = await RawConnection.OpenAsync(Port);
        return await connection.ExchangeAsync(RawRequest.Get(path));
    }

    public async Task<double> ReadMetricAsync(string name) => double.Parse(
        Regex.Match((await GetAsync("/metrics")).Body, $@"^{name} (\S+)", RegexOptions.Multiline).Groups[1].Value,
        CultureInfo.InvariantCulture);

    /// <summary>Waits until the backup is current, and has all that was written before this call.</summary>
    public async Task CatchUpAsync()
    {
        var json = "";
        await UntilAsync(
            "etcd has a leader",
            async () => await Record.ExceptionAsync(async () => json = await EtcdctlAsync("get", "none", "--write-out=json")) is null);
        var (revision, _) = KeysIn(json);
        await UntilAsync(
            $"the backup has revision {revision}",
            async () => await ReadMetricAsync("netcd_backup_revision") == revision && (await GetAsync("/health")).Status == 200);
    }

    public Task WaitUntilUnhealthyAsync(string reason) => UntilAsync(
        $"/health fails with \"{reason}\"",
        async () => await GetAsync("/health") is { Status: 503 } response && response.Body.Contains(reason, StringComparison.Ordinal));

    public Task UntilAsync(string what, Func<Task<bool>> condition) => Poll.UntilAsync(
        what,
        async () =>
        {
            var holds = false;
            return await Retry.AttemptAsync(async () => holds = await condition()) && holds ? what : null;
        },
        () => Log,
        Retry.Deadline);

    /// <summary>Runs etcdctl, which must succeed.</summary>
    public Task<string> EtcdctlAsync(params string[] arguments) => SucceedAsync(ServerProgram.Etcd35Tool("etcdctl"), arguments);

    /// <summary>Runs a command of netcdctl on the backup, which must succeed.</summary>
    public Task<string> NetcdctlAsync(params string[] arguments) =>
        SucceedAsync(TestServers.Netcdctl, [.. arguments, $"--backup-url={Backup}"]);

    /// <summary>Returns the present revision, and its keys with their revisions, versions and leases.</summary>
    public async Task<(long Revision, string Keys)> MarkAsync() => KeysIn(await EtcdctlAsync("get", "", "--prefix", "--write-out=json"));

    /// <summary>Asserts that etcd's own tools serve those keys from the backup. Returns the restored etcd's output for a command.</summary>
    public async Task<string> AssertRestoresAsync((long Revision, string Keys) mark, params string[] command)
    {
        using var folder = new TemporaryDirectory();
        await NetcdctlAsync("restore", $"--revision={mark.Revision}", $"--output-file={folder.Child("db")}");
        await SucceedAsync(
            ServerProgram.Etcd35Tool("etcdutl"), "snapshot", "restore", folder.Child("db"), $"--data-dir={folder.Child("data")}");
        var url = $"http://127.0.0.1:{FreePorts.Take()}";
        string[] flags =
        [
            $"--data-dir={folder.Child("data")}", $"--listen-client-urls={url}", $"--advertise-client-urls={url}",
            $"--listen-peer-urls=http://127.0.0.1:{FreePorts.Take()}", "--heartbeat-interval=20", "--election-timeout=100",
        ];
        using var etcd = ChildProcess.Start(ServerProgram.Etcd35Tool("etcd"), flags, new Dictionary<string, string>());
        string[] login = cluster.Certificates is null ? [] : ["--user=root:root"];
        ChildProcess.ExitResult? run = null;
        await UntilAsync(
            "the restored etcd serves", async () => (run = await AskAsync("get", "", "--prefix", "--write-out=json")).Status == 0);
        Assert.Equal(mark.Keys, KeysIn(run!.Output).Keys);
        return command is [] ? "" : (await AskAsync(command)).Output;

        Task<ChildProcess.ExitResult> AskAsync(params string[] arguments) =>
            EtcdctlV3.TryRunAsync(url, [.. arguments, .. login], ServerProgram.Etcd35Tool("etcdctl"));
    }

    public void Dispose() => Kill();

    private static (long Revision, string Keys) KeysIn(string json) => JsonNode.Parse(json) is { } response
        ? ((long)response["header"]!["revision"]!, $"{response["kvs"]?.ToJsonString()}")
        : default;

    private string[] Command(string dataDir) => ["backup-agent", $"--backup-url={Backup}", $"--data-dir={dataDir}"];

    private async Task<string> SucceedAsync(string program, params string[] arguments)
    {
        var variables = AllVariables();
        variables["ETCDCTL_COMMAND_TIMEOUT"] = variables["ETCDCTL_DIAL_TIMEOUT"] = "120s";
        var run = await ChildProcess.RunAsync(program, arguments, variables);
        Assert.True(run.Status == 0, $"{string.Join(' ', arguments)}: exit code {run.Status}\n{run.Output}{run.Errors}\n{Log}");
        return run.Output;
    }

    private Dictionary<string, string> AllVariables()
    {
        var variables = new Dictionary<string, string>(Variables)
        {
            ["ETCDCTL_ENDPOINTS"] = string.Join(',', cluster.Reachable.Select(static member => member.Options.ClientUrl)),
        };
        if (cluster.Certificates is { } certificates)
        {
            variables["ETCDCTL_CACERT"] = certificates.ClientAuthorityFile;
            (variables["ETCDCTL_CERT"], variables["ETCDCTL_KEY"]) = certificates.FilesOf("root");
        }

        return variables;
    }
}
