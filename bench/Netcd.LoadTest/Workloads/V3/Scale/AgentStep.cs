using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.V3.Scale;

/// <summary>Measures puts at etcd's leader without and with a backup agent that watches there, and the agent's memory.</summary>
internal sealed class AgentStep(ServerProgram netcd, BenchServer leader)
{
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(50);

    private long _ownBytesMax;
    private long _errorCount;

    /// <summary>The metrics of a side that has no agent.</summary>
    public static Metric[] None =>
        [.. Describe(new(), new(), (0, new()), (0, new()), bytes: 0).Select(static metric => metric with { Value = double.NaN })];

    /// <summary>Half of the time without the agent comes before it and half after, so that a drift of the machine cancels out.</summary>
    public (Metric[] Metrics, long ErrorCount) Measure(TimeSpan duration)
    {
        var without = BesidePuts(() => Thread.Sleep(duration / 2));
        Latencies starting, with, comparing;
        double startSeconds = 0, compareSeconds = 0;
        using (var agent = Start())
        {
            starting = BesidePuts(() => startSeconds = LargeStore.Seconds(() => WaitForLog(agent, "the backup is current")));
            BenchBinaries.Shell("sync");
            var end = DateTime.UtcNow + duration;
            with = BesidePuts(() => Sample(agent, () => DateTime.UtcNow >= end));
        }

        without.Add(BesidePuts(() => Thread.Sleep(duration / 2)));
        using (var agent = Start("--snapshot-interval=1s"))
        {
            comparing = BesidePuts(() => compareSeconds = LargeStore.Seconds(() => WaitForLog(agent, "has the same keys")));
        }

        Array.ForEach(["agent", "agent-backup"], name => Directory.Delete($"{leader.Folder}/{name}", recursive: true));
        return (Describe(without, with, (startSeconds, starting), (compareSeconds, comparing), _ownBytesMax), _errorCount);
    }

    private static Metric[] Describe(
        Latencies without, Latencies with, (double Seconds, Latencies Puts) start, (double Seconds, Latencies Puts) comparison,
        long bytes) =>
    [
        .. without.Summarize("puts without the agent"),
        .. with.Summarize("puts with the agent"),
        new("the agent's first base, s", start.Seconds, Better.Lower),
        .. start.Puts.Summarize("puts during that base"),
        new("the agent's restart and daily snapshot, s", comparison.Seconds, Better.Lower),
        .. comparison.Puts.Summarize("puts during that restart"),
        new("the agent's own memory at its peak, MB", bytes / 1e6, Better.Lower),
    ];

    private ChildProcess Start(params string[] flags)
    {
        string[] tls = leader.Cluster.Processes.Certificates is { } files && files.FilesOf("root") is var (cert, key)
            ? [$"--cacert={files.ClientAuthorityFile}", $"--cert={cert}", $"--key={key}"]
            : leader.Member.Options.ClientTls is null ? [] : ["--insecure-skip-tls-verify"];
        return ChildProcess.Start(
            netcd.Path,
            [
                "backup-agent", $"--endpoints={leader.Member.Options.ClientUrl}", $"--backup-url={leader.Folder}/agent-backup",
                $"--data-dir={leader.Folder}/agent", .. tls, .. flags,
            ],
            new Dictionary<string, string>());
    }

    private void WaitForLog(ChildProcess agent, string text) => Sample(agent, () => agent.Errors.Contains(text, StringComparison.Ordinal));

    private void Sample(ChildProcess agent, Func<bool> isDone)
    {
        while (!isDone())
        {
            if (agent.HasExited || agent.Errors.Contains(" E | ", StringComparison.Ordinal))
            {
                throw new IOException($"The backup agent has failed:\n{agent.Errors}");
            }

            _ownBytesMax = Math.Max(_ownBytesMax, ProcessUsage.OwnBytes(agent.Id));
            Thread.Sleep(SampleInterval);
        }
    }

    private Latencies BesidePuts(Action action)
    {
        using var puts = FixedRateWriter.ForV3(leader.Endpoint);
        action();
        puts.Stop();
        _errorCount += puts.ErrorCount;
        return puts.Latencies;
    }
}
