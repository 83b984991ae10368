using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Trial;

/// <summary>An operator's machine beside etcd members. It runs netcdctl, and the learner from the file that netcdctl writes.</summary>
internal sealed class TrialSite(ProcessCluster cluster) : IDisposable
{
    private static readonly TimeSpan ReportDeadline = 4 * Poll.Deadline;

    private readonly int _clientPort = FreePorts.Take();
    private readonly int _peerPort = FreePorts.Take();
    private ChildProcess? _learner;

    public string ConfigFile { get; set; } = $"{cluster.Folder}/trial.yml";

    public string DataDir { get; set; } = $"{cluster.Folder}/trial.etcd";

    public string Backup { get; init; } = $"{cluster.Folder}/backup";

    public string PeerUrl => $"{Scheme}://127.0.0.1:{_peerPort}";

    public string ClientUrl => $"{Scheme}://127.0.0.1:{_clientPort}";

    public ChildProcess Learner => _learner ?? throw new InvalidOperationException("The learner was never started.");

    /// <summary>The flags for the learner's files. All members have one address, so those of the first fit.</summary>
    public string[] CertificateFlags => cluster.Certificates is not { Folder: var folder } ? [] :
    [
        $"--server-cert-file={folder}/members/n1/server.pem", $"--server-key-file={folder}/members/n1/server-key.pem",
        $"--peer-cert-file={folder}/members/n1/peer.pem", $"--peer-key-file={folder}/members/n1/peer-key.pem",
        $"--peer-ca-file={folder}/ca/peer-ca.pem",
    ];

    private string Scheme => cluster.Certificates is null ? "http" : "https";

    /// <summary>Etcd members without the v2 API, as most are.</summary>
    public static ProcessClusterOptions Etcds(ServerProgram etcd, int members) =>
        ProcessClusterOptions.Of(etcd with { Arguments = [] }, members) with { UsesV2 = false };

    /// <summary>Runs netcdctl, as root if the cluster has certificates.</summary>
    public Task<ChildProcess.ExitResult> RunAsync(params string[] arguments) =>
        RunAtAsync(string.Join(',', cluster.Members.Select(static member => member.Options.ClientUrl)), arguments);

    public Task<ChildProcess.ExitResult> RunAtAsync(string endpoints, params string[] arguments)
    {
        var variables = new Dictionary<string, string>
        {
            ["ETCDCTL_API"] = "3",
            ["ETCDCTL_ENDPOINTS"] = endpoints,
        };
        if (cluster.Certificates is { } certificates)
        {
            variables["ETCDCTL_CACERT"] = certificates.ClientAuthorityFile;
            (variables["ETCDCTL_CERT"], variables["ETCDCTL_KEY"]) = certificates.FilesOf("root");
        }

        return ChildProcess.RunAsync(TestServers.Netcdctl, [.. arguments, "--dial-timeout=30s", "--command-timeout=60s"], variables);
    }

    /// <summary>Runs netcdctl, which must succeed, and returns its output.</summary>
    public async Task<string> SucceedAsync(params string[] arguments) => Succeeded(await RunAsync(arguments));

    public static string Succeeded(ChildProcess.ExitResult run)
    {
        Assert.True(run.Status == 0, $"Exit code {run.Status}\n{run.Output}{run.Errors}");
        return run.Output;
    }

    /// <summary>A further flag overrides the same one before it.</summary>
    public Task<ChildProcess.ExitResult> BeginAsync(params string[] flags) => RunAsync(
    [
        "trial", "begin", $"--backup-url={Backup}", $"--config-file={ConfigFile}", $"--data-dir={DataDir}", $"--peer-url={PeerUrl}",
        $"--client-url={ClientUrl}", .. flags,
    ]);

    /// <summary>Follows the advice of a learner that cannot repair itself.</summary>
    public async Task BeginAgainAsync()
    {
        Assert.Contains("Remove this learner, as \"netcdctl trial end\" does", Learner.Errors, StringComparison.Ordinal);
        await SucceedAsync("trial", "end");
        await Learner.WaitForExitAsync();
        Directory.Move(DataDir, $"{DataDir}.damaged");
        Succeeded(await BeginAsync(CertificateFlags));
        StartLearner();
    }

    /// <summary>Returns the highest Raft term of the etcd members.</summary>
    public async Task<long> ReadTermAsync() => JsonNode.Parse(await SucceedAsync("endpoint", "status", "--write-out=json"))!.AsArray()
        .Max(static endpoint => (long)endpoint!["Status"]!["raftTerm"]!);

    public void StartLearner(int? heapMiB = null)
    {
        _learner?.Dispose();
        _learner = ChildProcess.Start(
            TestServers.Netcd.Path,
            ["--config-file", ConfigFile],
            heapMiB is { } heap ? new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = $"{(long)heap << 20:X}" } : []);
    }

    public async Task KillLearnerAsync()
    {
        if (!Learner.HasExited)
        {
            Learner.Signal(PosixSignal.SIGKILL);
        }

        await Learner.WaitForExitAsync();
    }

    public Task WaitForLogAsync(string text) => Poll.UntilLoggedAsync(text, () => Learner.Errors);

    /// <summary>Waits for a JSON report that meets a condition, and returns it with its exit code.</summary>
    public async Task<(JsonNode Report, int Status)> WaitForReportAsync(Func<JsonNode, bool> condition)
    {
        ChildProcess.ExitResult? run = null;
        var report = await Poll.UntilAsync(
            "the report is as expected",
            async () => (run = await RunAsync("trial", "report", "--output=json")).Output is ['{', ..] json
                && JsonNode.Parse(json) is { } parsed && condition(parsed) ? parsed : null,
            () => $"{run}\n{Learner.Errors}",
            ReportDeadline);
        return (report, run!.Status);
    }

    public void Dispose() => _learner?.Dispose();
}
