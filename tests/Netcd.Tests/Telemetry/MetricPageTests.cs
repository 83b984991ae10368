using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Agent;
using Netcd.Api.Metrics;
using Netcd.Host;
using Netcd.Host.Ports;
using Netcd.Hosting;
using Netcd.Http.Accepting;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;
using Netcd.Tls;

namespace Netcd.Tests.Telemetry;

/// <summary>Checks <c>docs/metrics.md</c> against the instruments. <c>NETCD_REWRITE=1</c> regenerates its table.</summary>
public sealed partial class MetricPageTests
{
    private const string Heading = "| Series | Type | Meaning |\n| --- | --- | --- |\n";

    private static readonly string PagePath = Path.Combine(SourceTree.Root, "docs", "metrics.md");

    [Fact]
    public async Task The_page_lists_each_series_of_netcd()
    {
        var instruments = await CreateInstrumentsAsync();
        Assert.Empty(FindNamesInSource().Except(instruments.Select(static instrument => instrument.Name)));

        var page = await File.ReadAllTextAsync(PagePath);
        var expected = page[..page.IndexOf(Heading, StringComparison.Ordinal)] + Heading + string.Concat(
            from instrument in instruments.OrderBy(static instrument => instrument.Name, StringComparer.Ordinal)
            where instrument.Name.StartsWith("netcd_", StringComparison.Ordinal)
            select $"| `{instrument.Name}` | {TypeOf(instrument)} | {instrument.Description} |\n");
        if (Environment.GetEnvironmentVariable("NETCD_REWRITE") == "1")
        {
            await File.WriteAllTextAsync(PagePath, expected);
            return;
        }

        Assert.Equal(expected, page);
    }

    /// <summary>Returns the instruments of an executable that has v3, a backup and a limits file, and those of a backup agent.</summary>
    private static async Task<List<Instrument>> CreateInstrumentsAsync()
    {
        using var directory = new TemporaryDirectory();
        using var meters = new MeterReader();
        var (time, log, loggers) = (TimeProvider.System, NullLogger.Instance, NullLoggerFactory.Instance);

        var guards = new GuardCounters(time, log);
        guards.AddTo(meters.Meter);
        CertificateMetrics.Add(meters.Meter);
        using var ofAgent = new MeterReader();
        AgentInstruments.Add(ofAgent.Meter, static () => new(new(IsWriter: true, LastWrite: null, BehindSince: null, Gaps: 0)));
        await File.WriteAllTextAsync(directory.Child("limits"), "");
        using var limits = new LimitsFileReloader("--client-limits-file", directory.Child("limits"), isNewMember: true, time, log);
        limits.AddMetrics(meters.Meter);

        using var ports = new ListenPorts(ListenSocket.Open);
        var member = new MemberOptions
        {
            Name = "default",
            DataDirectory = directory.Child("data"),
            AdvertiseClientUrls = [$"http://127.0.0.1:{FreePorts.Take()}"],
            InitialCluster = [new InitialMember("default", [$"http://127.0.0.1:{FreePorts.Take()}"])],
            ServesV3 = true,
            Archive = new ArchiveOptions(directory.Child("backup")),
        };
        await using var host = await MemberHost.StartAsync(
            new MemberHostOptions { Member = member, Api = new() { SetLogLevel = static _ => { } }, V3 = new() },
            new HostDependencies { Time = time },
            new PortServer(ports, PortLimits.Default, new RejectedConnectionLog(time, log), guards, loggers),
            meters, loggers, CancellationToken.None);

        List<Instrument> instruments = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == meters.Meter || instrument.Meter == ofAgent.Meter)
            {
                instruments.Add(instrument);
            }
        };
        listener.Start();
        return [.. instruments.DistinctBy(static instrument => instrument.Name)];
    }

    /// <summary>Finds also the series that only another setup would create.</summary>
    private static IEnumerable<string> FindNamesInSource() =>
        from file in Directory.EnumerateFiles(Path.Combine(SourceTree.Root, "src"), "*.cs", SearchOption.AllDirectories)
        from name in CreatedName().Matches(File.ReadAllText(file))
        select name.Groups[1].Value;

    private static string TypeOf(Instrument instrument) => InstrumentKind().Match(instrument.GetType().Name).Value switch
    {
        "Counter" => "counter",
        "Histogram" => "histogram",
        _ => "gauge",
    };

    [GeneratedRegex(@"(?:Gauge|Counter|Histogram)(?:<\w+>)?\(\s*""(netcd_\w+)""")]
    private static partial Regex CreatedName();

    [GeneratedRegex("Counter|Histogram")]
    private static partial Regex InstrumentKind();
}
