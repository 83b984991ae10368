using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads.Crowd;

/// <summary>Thousands of clients with leases and watches, through pauses, restarts and the like. Each run is a child process.</summary>
internal sealed class CrowdWorkload(LoadTestOptions options) : BenchWorkload("crowd")
{
    /// <summary>The first argument of the child process.</summary>
    public const string ChildCommand = "crowd-run";

    private const int Bisections = 2;

    /// <summary>The main method of the child. It prints a line for each metric.</summary>
    public static int RunChild(string[] arguments)
    {
        if (arguments is not [_, var namespaces, var folder, var json, var mode])
        {
            return 2;
        }

        Directory.CreateDirectory(folder);
        var names = new CrowdNameServer(folder, namespaces);
        var options = JsonSerializer.Deserialize<LoadTestOptions>(json)! with { Given = ["--mtls"] };
        using var target = new BenchTarget("crowd", options.Netcd!, options, folder, isV3: true);
        using var cluster = new CrowdCluster(target);
        var run = new CrowdRun(cluster, names, options.Clients, Report);
        var isSearch = mode == "search";
        var hasPassed = run.TryConnect(measuresWatches: !isSearch);
        foreach (var name in hasPassed ? options.Events : [])
        {
            hasPassed = (hasPassed || !isSearch) && run.Pass(name) && hasPassed;
        }

        Report(CrowdMetrics.OwnCpu, ProcessUsage.Cpu(Environment.ProcessId).TotalSeconds);
        Report(CrowdMetrics.Passed, hasPassed ? 1 : 0);
        return 0;

        static void Report(string name, double value) => Console.WriteLine(FormattableString.Invariant($"{name}\t{value:0.##}"));
    }

    public override Measurement Measure(BenchTarget target)
    {
        if (options.FindsLargestCrowd)
        {
            return new([new("largest crowd that passes", FindLargest(target), Better.Higher)], ErrorCount: 0);
        }

        var values = Run(target, options.Clients, "measure");
        return new(
            [
                .. CrowdMetrics.All(options.Events).Select(name => new Metric(
                    name, values.GetValueOrDefault(name, double.NaN), name == CrowdMetrics.Passed ? Better.Higher : Better.Lower)),
            ],
            ErrorCount: values.ContainsKey(CrowdMetrics.Passed) ? 0 : 1);
    }

    /// <summary>Doubles or halves the clients until the result changes, and then bisects. The limit of open files bounds it.</summary>
    private int FindLargest(BenchTarget target)
    {
        var files = BenchBinaries.Shell("ulimit -Hn");
        var max = Math.Min(int.Parse(files, CultureInfo.InvariantCulture) - 1000, 50_000);
        var (passed, failed, bisections) = (0, 0, 0);
        for (var clients = Math.Min(options.Clients, max); clients >= 100 && passed < max && bisections <= Bisections;)
        {
            var passes = Run(target, clients, "search").GetValueOrDefault(CrowdMetrics.Passed) == 1;
            (passed, failed) = passes ? (clients, failed) : (passed, clients);
            bisections += passed > 0 && failed > 0 ? 1 : 0;
            clients = failed == 0 ? Math.Min(2 * passed, max) : (passed + failed) / 2;
        }

        return passed;
    }

    private Dictionary<string, double> Run(BenchTarget target, int clients, string mode)
    {
        var folder = target.V3.NewFolder();
        var side = target.Options with { Netcd = target.V3.Command, Netcdctl = BenchBinaries.Netcdctl(options), Clients = clients };
        var start = new ProcessStartInfo(
            "unshare",
            [
                "--mount", "--net", .. Environment.IsPrivilegedProcess ? [] : (string[])["--map-root-user"],
                "setpriv", "--pdeathsig", "KILL", "--", .. BenchBinaries.Self,
                ChildCommand, CrowdNameServer.Namespaces, folder, JsonSerializer.Serialize(side), mode,
            ])
        {
            RedirectStandardOutput = true,
        };
        using var child = Process.Start(start) ?? throw new InvalidOperationException("unshare did not start.");
        var values = new Dictionary<string, double>();
        while (child.StandardOutput.ReadLine()?.Split('\t') is [var name, var value])
        {
            Console.Error.WriteLine($"  {Path.GetFileName(folder)}, {clients} clients: {name} = {value}");
            values[name] = double.Parse(value, CultureInfo.InvariantCulture);
        }

        child.WaitForExit();
        return values;
    }
}
