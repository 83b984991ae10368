using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.EndToEnd.Tests.Documents;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Alerts;

/// <summary>Each test provokes the alert of its name on three members under Prometheus, and follows the runbook until it clears.</summary>
/// <remarks>The first block of a runbook confirms the alert, and the others fix it.</remarks>
public abstract class AlertDrill(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly DocPage Runbooks = new("docs/runbooks.md");

    private readonly List<Func<Task>> _stopLoops = [];
    private ProcessCluster? _cluster;
    private Prometheus? _prometheus;
    private string _alert = "";
    private bool _hasFired;
    private bool _hasRunFixes;
    private bool _hasCleared;

    /// <summary>The timeouts suit a busy machine.</summary>
    protected static ProcessClusterOptions Three { get; } = ProcessClusterOptions.Of(TestServers.Netcd, members: 3) with
    {
        Configure = static options => options with { ElectionMs = 3000, HeartbeatMs = 200 },
    };

    protected static ProcessClusterOptions SmallHeaps { get; } = Three with
    {
        ExtraFlags = ["--enable-v2"],
        Configure = static options => Three.Configure(options) with { HeapMiB = 128 },
    };

    protected static string LargeValue { get; } = new('x', 100_000);

    protected ProcessCluster Cluster => _cluster ??= ProcessCluster.Create(Three);

    protected IReadOnlyList<ProcessMember> Members => Cluster.Members;

    /// <summary>The member in trouble. By default it is the first.</summary>
    protected ProcessMember Member { get => field ?? Members[0]; set; }

    /// <summary>The port of a backup agent on the first member's machine, if there is one.</summary>
    protected int? AgentPort { get; set; }

    /// <summary>Further variables of the runbook's commands.</summary>
    protected Dictionary<string, string> Variables { get; } = [];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        using (_cluster)
        using (_prometheus)
        {
            await Task.WhenAll(_stopLoops.Select(static stop => stop()));
            Assert.True(_hasCleared, $"The alert has not fired and cleared.\n{_cluster?.LogTails()}");
        }
    }

    /// <summary>Sets up another cluster than <see cref="Three"/>.</summary>
    protected void Create(ProcessClusterOptions options) => _cluster = ProcessCluster.Create(options);

    /// <summary>Starts the members with these flags, and then Prometheus.</summary>
    protected async Task StartAsync(string[]? flags = null, [CallerMemberName] string alert = "")
    {
        _alert = alert;
        Members.ToList().ForEach(member => member.AddFlags(flags ?? []).Launch());
        await Cluster.WaitUntilHealthyAsync(Retry.Deadline);
        _prometheus = Prometheus.Start(Cluster, AgentPort);
        await Retry.UntilAsync("Prometheus scrapes the members", _prometheus.ScrapesAllAsync);
    }

    /// <summary>Repeats an action in the background, and returns the function that stops it.</summary>
    protected Func<Task> Repeat(double pauseSeconds, Func<Task> action)
    {
        var stopped = new TaskCompletionSource();
        var loop = Task.Run(async () =>
        {
            while (true)
            {
                await stopped.Task.WaitAsync(TimeSpan.FromSeconds(pauseSeconds)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (stopped.Task.IsCompleted)
                {
                    return;
                }

                await Retry.AttemptAsync(action);
            }
        });
        _stopLoops.Add(() =>
        {
            stopped.TrySetResult();
            return loop;
        });
        return _stopLoops[^1];
    }

    /// <summary>Waits for the alert, and follows its link. The runbook's first block must then print all patterns.</summary>
    protected async Task<string> ConfirmAsync(params string[] patterns)
    {
        JsonNode? fired = null;
        await Retry.UntilAsync("the alert fires", async () => null != (fired = (await _prometheus!.AlertsAsync(_alert)).FirstOrDefault(
            alert => $"{alert["state"]}" == "firing" && $"{alert["labels"]?["instance"] ?? Member.Name}" == Member.Name)));
        (_hasFired, _hasCleared) = (true, false);
        var link = new Uri($"{fired!["annotations"]?["runbook_url"]}");
        Assert.Equal($"{_prometheus!.Url}{link.AbsolutePath}#{_alert.ToLowerInvariant()}", link.AbsoluteUri);
        Assert.Contains($"\n## {_alert}\n", await _prometheus.GetAsync(link.AbsolutePath), StringComparison.Ordinal);

        var printed = await RunAsync(Runbooks.AlertBlocksOf(_alert)[0], mustSucceed: false);
        Assert.All(patterns, pattern => Assert.Matches(new Regex(pattern, RegexOptions.Multiline), printed));
        return printed;
    }

    /// <summary>Like <see cref="ConfirmAsync"/>, and <c>netcdctl doctor</c> must name the runbook too.</summary>
    protected async Task ConfirmWithDoctorAsync(params string[] patterns)
    {
        var printed = await ConfirmAsync(patterns);
        var report = printed.Contains("Runbook:", StringComparison.Ordinal) ? printed : await RunAsync("netcdctl doctor", false);
        Assert.Contains($"Runbook: runbooks.md#{_alert.ToLowerInvariant()}\n", report, StringComparison.Ordinal);
    }

    /// <inheritdoc cref="FixAsync(Func{Task}[])"/>
    protected Task FixAsync(Action step, params Func<Task>[] steps) => FixAsync([() => Task.Run(step), .. steps]);

    /// <summary>Takes the runbook's steps, and waits until the alert clears. It must not have ended without them.</summary>
    /// <remarks>An alert also ends when its member is down, so all must be scraped meanwhile, and take writes afterwards.</remarks>
    protected async Task FixAsync(params Func<Task>[] steps)
    {
        Assert.True(_hasFired, "The test has not waited for the alert.");
        Assert.NotEmpty(await _prometheus!.AlertsAsync(_alert));
        foreach (var step in steps)
        {
            await step();
        }

        Assert.True(_hasRunFixes || Runbooks.AlertBlocksOf(_alert).Count == 1, "The test has not run all commands of the runbook.");
        var quiet = Stopwatch.StartNew();
        await Retry.UntilAsync("the alert clears", async () =>
        {
            quiet = await _prometheus.AlertsAsync(_alert) is [] && await _prometheus.ScrapesAllAsync() ? quiet : Stopwatch.StartNew();
            return quiet.Elapsed > TimeSpan.FromSeconds(10);
        });
        await Task.WhenAll(Members.Select(static member => Retry.UntilAsync($"{member.Name} takes a write", () => member.TryPutAsync())));
        (_hasFired, _hasCleared) = (false, true);
    }

    protected Task RunFixesAsync() => RunFixesOfAsync(_alert);

    /// <summary>Runs the fixes of a runbook that the alert's own links to.</summary>
    protected Task RunFixesOfAsync(string alert)
    {
        _hasRunFixes = true;
        return RunAsync(string.Concat(Runbooks.AlertBlocksOf(alert).Skip(1).Select(static block => $"(\n{block})\n")));
    }

    /// <summary>Runs commands in the cluster's folder, after those of the runbooks' introduction.</summary>
    protected async Task<string> RunAsync(string commands, bool mustSucceed = true)
    {
        await File.WriteAllTextAsync($"{Cluster.Folder}/log", Member.Log);
        var script = $$"""
            exec 2>&1; cd '{{Cluster.Folder}}'
            M={{Member.Options.ClientUrl}} OTHER={{Members[1].Options.ClientUrl}} DATA='{{Member.Options.DataDir}}' LOG=log
            netcd() { '{{TestServers.Netcd.Path}}' "$@"; }
            netcdctl() { '{{TestServers.Netcdctl}}' --timeout=60s --total-timeout=60s "$@"; }
            {{string.Concat(Runbooks.AlertBlocksOf("Runbooks"))}}{{commands}}
            """;
        var run = await ChildProcess.RunAsync(Installed.Find("bash"), [mustSucceed ? "-euc" : "-uc", script], Variables);
        output.WriteLine($"$ {commands.Trim()}\n{run.Output}");
        Assert.True(run.Status == 0 || !mustSucceed, $"The commands exit with {run.Status}.");
        Assert.DoesNotMatch("command not found|unbound variable", run.Output);
        return run.Output;
    }
}
