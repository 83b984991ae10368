using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;
using Netcd.Ctl.V3.Keys;
using Netcd.SharedSource;

namespace Netcd.Ctl.V3.Cluster;

/// <summary>The commands <c>check perf</c> and <c>check datascale</c>, with etcdctl's workloads and thresholds.</summary>
internal static class CheckCommands
{
    private const string MemoryMetric = "process_resident_memory_bytes";

    private static readonly TimeSpan PerfDuration = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);

    public static Command Group { get; } = new("check", "commands for checking properties of the etcd cluster")
    {
        Arguments = "<subcommand>",
        Subcommands =
        [
            new("perf", "Check the performance of the etcd cluster")
            {
                Arguments = "[options]",
                Flags = FlagsOf("performance", "/etcdctl-check-perf/"),
                Run = call => PerfAsync(call, WorkloadOf(call), PerfDuration),
            },
            new("datascale", "Check the memory usage of holding data for different workloads on a given server endpoint.")
            {
                Arguments = "[options]",
                Description = "If no endpoint is provided, localhost will be used. "
                    + "If multiple endpoints are provided, first endpoint will be used.",
                Flags = FlagsOf("datascale", "/etcdctl-check-datascale/"),
                Run = call => DatascaleAsync(call, WorkloadOf(call)),
            },
        ],
    };

    internal static async Task<int> PerfAsync(Invocation call, Workload workload, TimeSpan duration)
    {
        using var session = new V3Session(call, waitsForever: true);
        var clients = await ConnectAsync(call, session, workload, quote: "'");
        var load = new CheckLoad(PrefixOf(call).Key, keyBytes: 256, valueBytes: 1024);
        using (var timeout = new CancellationTokenSource(duration))
        {
            await RunAsync(
                call, load, total: null, token => load.RunAsync(clients, long.MaxValue, workload.PutsPerSecond, token), timeout.Token);
        }

        await CleanUpAsync(call, session, clients[0]);
        var hasErrors = PrintErrors(session, load);
        var (isFast, isPrompt, isSteady) =
            (load.PutsPerSecond / workload.PutsPerSecond > 0.9, load.SlowestSeconds <= 0.5, load.DeviationSeconds <= 0.1);
        var passed = !hasErrors && isFast && isPrompt && isSteady;
        session.Output.Print($"{(isFast ? "PASS: Throughput is" : "FAIL: Throughput too low:")} {(int)load.PutsPerSecond + 1} writes/s");
        session.Output.Print($"{(isPrompt ? "PASS: Slowest request took" : "Slowest request took too long:")} {load.SlowestSeconds:F6}s");
        session.Output.Print($"{(isSteady ? "PASS: Stddev is" : "Stddev too high:")} {load.DeviationSeconds:F6}s");
        session.Output.Print(passed ? "PASS" : "FAIL");
        return passed ? ExitCode.Success : V3Exit.Failure;
    }

    internal static async Task<int> DatascaleAsync(Invocation call, Workload workload)
    {
        using var session = new V3Session(call, waitsForever: true);
        var clients = await ConnectAsync(call, session, workload, quote: "");
        if (await ReadMemoryAsync(session, clients[0].Options, "before") is not { } before)
        {
            return V3Exit.Failure;
        }

        session.Output.Print(
            $"Start data scale check for work load [{workload.Keys} key-value pairs, 1024 bytes per key-value, "
                + $"{workload.Clients} concurrent clients].");
        var load = new CheckLoad(PrefixOf(call).Key, keyBytes: 512, valueBytes: 512);
        var isComplete = await RunAsync(
            call, load, workload.Keys, token => load.RunAsync(clients, workload.Keys, double.PositiveInfinity, token),
            CancellationToken.None);
        var after = await ReadMemoryAsync(session, clients[0].Options, "after");
        await CleanUpAsync(call, session, clients[0]);
        if (PrintErrors(session, load) || after is null || !isComplete)
        {
            return V3Exit.Failure;
        }

        session.Output.Print($"PASS: Approximate system memory used : {(after - before) / (1024 * 1024):F2} MB.");
        return ExitCode.Success;
    }

    private static CommandFlag[] FlagsOf(string check, string prefix) =>
    [
        new(
            FlagKind.Text,
            "load",
            $"The {check} check's workload model. Accepted workloads: s(small), m(medium), l(large), xl(xLarge)",
            "s")
        {
            Choices = ["s", "m", "l", "xl"],
        },
        new(FlagKind.Text, "prefix", $"The prefix for writing the {check} check's keys.", prefix),
        new(FlagKind.Switch, "auto-compact", "Compact storage with last revision after test is finished."),
        new(FlagKind.Switch, "auto-defrag", "Defragment storage after test is finished."),
    ];

    private static Workload WorkloadOf(Invocation call) => call.Flags.Text("load") switch
    {
        "s" or "small" => new(Clients: 50, PutsPerSecond: 150, Keys: 10_000),
        "m" or "medium" => new(Clients: 200, PutsPerSecond: 1000, Keys: 100_000),
        "l" or "large" => new(Clients: 500, PutsPerSecond: 8000, Keys: 1_000_000),
        "xl" or "xLarge" => new(Clients: 1000, PutsPerSecond: 15_000, Keys: 3_000_000),
        var other => throw V3Exit.Error(V3Exit.BadFeature, $"unknown load option {other}"),
    };

    private static V3KeyRange PrefixOf(Invocation call) => V3KeyRange.Prefix(V3KeyCommands.BytesOf(call.Flags.Text("prefix")));

    /// <summary>Connects all clients, after a check that the prefix, which is deleted at the end, holds nothing.</summary>
    private static async Task<List<NetcdV3Client>> ConnectAsync(Invocation call, V3Session session, Workload workload, string quote)
    {
        var (range, prefix) = (PrefixOf(call), call.Flags.Text("prefix"));
        V3Exit.Require(prefix.Length > 0, "--prefix is empty: the check would delete all keys at its end");
        var options = session.Target.Options;
        options = call.Global.IsGiven("command-timeout") ? options : options with { RequestTimeout = RequestTimeout };
        var clients = new List<NetcdV3Client>();
        while (clients.Count < workload.Clients)
        {
            // Spread the clients over the endpoints.
            var (endpoints, first) = (session.Target.Endpoints, clients.Count % Math.Max(session.Target.Endpoints.Count, 1));
            var target = session.Target with { Endpoints = [.. endpoints.Skip(first), .. endpoints.Take(first)], Options = options };
            clients.Add(await session.ConnectAsync(target));
            var probe = new RangeRequest { Key = range.Key, RangeEnd = range.End, Limit = 1 };
            if ((await clients[^1].Keys.RangeAsync(probe)).Kvs.Count > 0)
            {
                throw V3Exit.Error(
                    V3Exit.InvalidInput,
                    $"prefix {GoStrings.Quote(prefix)} has keys. Delete with {quote}etcdctl del --prefix {prefix}{quote} first");
            }
        }

        return clients;
    }

    /// <summary>Runs a load with a progress line. Returns false if Ctrl-C or the token stopped it.</summary>
    private static async Task<bool> RunAsync(
        Invocation call, CheckLoad load, long? total, Func<CancellationToken, Task> run, CancellationToken timeout)
    {
        using var stop = new CtrlCHandler(timeout);
        using var step = call.Console.Progress.Begin("writing", ProgressUnit.Writes, total);
        load.Progress = step.Meter;
        await run(stop.Token);
        return !stop.Token.IsCancellationRequested;
    }

    private static async Task CleanUpAsync(Invocation call, V3Session session, NetcdV3Client client)
    {
        var range = PrefixOf(call);
        var revision = (await client.Keys.DeleteAsync(new() { Key = range.Key, RangeEnd = range.End })).Header.Revision;
        if (call.Flags.Switch("auto-compact"))
        {
            session.Output.Print($"Compacting with revision {revision}");
            await client.Keys.CompactAsync(new CompactionRequest { Revision = revision, Physical = true });
            session.Output.Print($"Compacted with revision {revision}");
        }

        foreach (var endpoint in call.Flags.Switch("auto-defrag") ? session.Target.Endpoints : [])
        {
            session.Output.Print($"Defragmenting {GoStrings.Quote(endpoint)}");
            await session.CreateClient(endpoint).Maintenance.DefragmentAsync();
            session.Output.Print($"Defragmented {GoStrings.Quote(endpoint)}");
        }
    }

    private static bool PrintErrors(V3Session session, CheckLoad load)
    {
        if (load.Errors.Count > 0)
        {
            var lines = load.Errors.Select(error => $"\nFAIL: ERROR({error.Key}) -> {error.Value}");
            session.Output.Print($"FAIL: too many errors{string.Concat(lines)}");
        }

        return load.Errors.Count > 0;
    }

    /// <summary>Reads the resident memory of the first endpoint from its metrics. Reports a failure and returns null.</summary>
    private static async Task<double?> ReadMemoryAsync(V3Session session, NetcdV3ClientOptions options, string when)
    {
        using var client = new NetcdClient(new NetcdClientOptions
        {
            Endpoints = [options.Endpoints[0]],
            Authorities = options.Authorities,
            Certificate = options.Certificate,
            Intermediates = options.Intermediates,
            Proxy = options.Proxy,
            Wrap = options.InsecureSkipTlsVerify ? SkipTlsVerify : null,
        });
        try
        {
            if (new PrometheusText(await client.Statistics.GetMetricsAsync()).Value(MemoryMetric) is { } bytes)
            {
                return bytes;
            }

            session.Output.Print($"could not find: {MemoryMetric}");
        }
        catch (NetcdException failure)
        {
            session.Output.Print($"fetch error: {failure.Message}");
        }

        session.Output.Print($"FAIL: Could not read {MemoryMetric} {when} the put operations.");
        return null;
    }

    private static HttpMessageHandler SkipTlsVerify(HttpMessageHandler handler)
    {
#pragma warning disable CA5359 // The user asked for it with --insecure-skip-tls-verify.
        ((SocketsHttpHandler)handler).SslOptions.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
#pragma warning restore CA5359
        return handler;
    }

    internal sealed record Workload(int Clients, int PutsPerSecond, int Keys);
}
