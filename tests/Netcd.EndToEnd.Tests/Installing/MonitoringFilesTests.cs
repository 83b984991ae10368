using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.EndToEnd.Tests.Documents;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Installing;

/// <summary>The example files for Prometheus and Grafana are valid and use only metrics that netcd exports.</summary>
public sealed partial class MonitoringFilesTests
{
    private static readonly string Folder = Path.Combine(DocPage.Repository, "packaging", "monitoring");

    [Theory]
    [InlineData("rules", "netcd.rules.yml")]
    [InlineData("config", "prometheus.yml")]
    public Task Prometheus_accepts_its_files(string kind, string file) => RunPromtoolAsync("check", kind, Path.Combine(Folder, file));

    [Fact]
    public Task Each_alert_fires_on_its_condition_and_not_otherwise() => RunPromtoolAsync(
        "test", "rules", Path.Combine(DocPage.Repository, "tests", "Netcd.EndToEnd.Tests", "Installing", "alerts.yml"));

    [Fact]
    public async Task Prometheus_parses_the_dashboard_queries()
    {
        using var directory = new TemporaryDirectory();
        var panels = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(Folder, "dashboard.json")))!["panels"]!.AsArray();
        var queries = panels.SelectMany(panel => panel!["targets"]!.AsArray()).Select(target => target!["expr"]!.ToJsonString());
        var rules = directory.Child("queries.yml");
        await File.WriteAllTextAsync(rules, "groups:\n- name: dashboard\n  rules:\n"
            + string.Concat(queries.Select((query, number) => $"  - record: query{number}\n    expr: {query}\n")));

        await RunPromtoolAsync("check", "rules", rules);
    }

    [Fact]
    public async Task Each_alert_has_a_summary_and_each_series_of_the_dashboard_is_of_one_cluster()
    {
        var alerts = (await File.ReadAllTextAsync(Path.Combine(Folder, "netcd.rules.yml"))).Split("- alert: ").Skip(1);
        var panels = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(Folder, "dashboard.json")))!["panels"]!.AsArray();
        var queries = panels.SelectMany(panel => panel!["targets"]!.AsArray()).Select(target => $"{target!["expr"]}");

        Assert.All(alerts, alert => Assert.Contains("summary: ", alert, StringComparison.Ordinal));
        Assert.All(queries, query => Assert.Equal(Series().Count(query), query.Split("{job=\"$job\",instance=~\"$instance\"").Length - 1));
    }

    [Theory]
    [InlineData("packaging/monitoring/netcd.rules.yml")]
    [InlineData("packaging/monitoring/dashboard.json")]
    [InlineData("docs/monitoring.md")]
    public async Task Each_series_exists(string file)
    {
        using var directory = new TemporaryDirectory();
        using var server = await TestServers.StartNetcdAsync(directory);
        await server.SendAsync(TestKit.RawHttp.RawRequest.WithForm("PUT", "/v2/keys/a", "value=1"));
        await server.GetAsync("/v2/keys/none");
        await server.SendAsync(TestKit.RawHttp.RawRequest.WithForm("POST", "/v3/kv/range", """{"key":"YQ=="}"""));
        await server.SendAsync(TestKit.RawHttp.RawRequest.WithForm("POST", "/v3/kv/put", """{"key":"YQ=="}"""));
        await server.GetAsync("/livez");
        var metrics = (await server.GetAsync("/metrics")).Body;

        // Per-peer series exist only once there is a peer; PeerMetricsTests and PeerHashTests cover them. That of certificates needs TLS.
        var wanted = Series().Matches(await File.ReadAllTextAsync(Path.Combine(DocPage.Repository, file)))
            .Select(match => match.Value).Where(name => !OptionalSeries().IsMatch(name)).Distinct();

        Assert.All(wanted, name => Assert.Contains($"\n{name}", metrics, StringComparison.Ordinal));
    }

    [GeneratedRegex("^(etcd_network_(peer|active|snapshot)|netcd_(network|hash|certificate|backup|client_limits|prefix)_)")]
    private static partial Regex OptionalSeries();

    private static async Task RunPromtoolAsync(params string[] arguments)
    {
        var check = await ChildProcess.RunAsync(Installed.Find("promtool"), arguments, new Dictionary<string, string>());

        Assert.True(check.Status == 0, check.Output + check.Errors);
    }

    [GeneratedRegex(@"\b(etcd|netcd|process|grpc_server)_[a-z0-9_]+")]
    private static partial Regex Series();
}
