using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.EndToEnd.Tests.Documents;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Alerts;

/// <summary>Scrapes a cluster, and evaluates the shipped rules in time lapse. Their thresholds stay as they are.</summary>
/// <remarks>Each minute of a <c>for</c>, a range or a forecast becomes a second. A range lasts 30 seconds at least.</remarks>
internal sealed class Prometheus : IDisposable
{
    private readonly int _port = FreePorts.Take();
    private readonly int _targetCount;
    private readonly ChildProcess _process;

    private Prometheus(ProcessCluster cluster, int? agentPort)
    {
        _targetCount = cluster.Members.Count + (agentPort is null ? 0 : 1);
        var rules = Regex.Replace(Rules, @"for: (\d+)([mhd])", static time => $"for: {Minutes(time)}s");
        rules = Regex.Replace(rules, @"\[(\d+)([mhd])\]", static time => $"[{Math.Max(30, Minutes(time))}s]");
        rules = rules.Replace("process_start_time_seconds < 3600", "process_start_time_seconds < 60", StringComparison.Ordinal);
        File.WriteAllText($"{cluster.Folder}/rules.yml", Regex.Replace(rules, @"(predict_linear\(.*, \d+) \* 3600\)", "$1 * 60)"));
        var targets = cluster.Members.Select(
            static member => $"{{targets: ['127.0.0.1:{member.Options.ClientPort}'], labels: {{instance: {member.Name}}}}}");
        if (agentPort is not null)
        {
            targets = targets.Append(
                $"{{targets: ['127.0.0.1:{agentPort}'], labels: {{job: agent, instance: {cluster.Members[0].Name}}}}}");
        }

        File.WriteAllText($"{cluster.Folder}/prometheus.yml", $$"""
            global: {scrape_interval: 3s, evaluation_interval: 2s}
            rule_files: [rules.yml]
            scrape_configs: [{job_name: netcd, static_configs: [{{string.Join(", ", targets)}}]}]
            """);
        string[] flags =
        [
            $"--config.file={cluster.Folder}/prometheus.yml", $"--storage.tsdb.path={cluster.Folder}/tsdb", $"--web.external-url={Url}",
            $"--web.listen-address=127.0.0.1:{_port}", $"--web.user-assets={DocPage.Repository}/docs",
        ];
        _process = ChildProcess.Start(Installed.Find("prometheus"), flags, new Dictionary<string, string>());
    }

    public static string Rules => File.ReadAllText($"{DocPage.Repository}/packaging/monitoring/netcd.rules.yml");

    public string Url => $"http://127.0.0.1:{_port}";

    public static Prometheus Start(ProcessCluster cluster, int? agentPort) => new(cluster, agentPort);

    /// <summary>Returns the alerts of a name that are pending or firing.</summary>
    public async Task<JsonNode[]> AlertsAsync(string name) =>
        [.. (await AskAsync("alerts", "alerts")).OfType<JsonNode>().Where(alert => $"{alert["labels"]?["alertname"]}" == name)];

    public async Task<bool> ScrapesAllAsync() => (await AskAsync("query?query=up%3D%3D1", "result")).Count == _targetCount;

    public async Task<string> GetAsync(string target)
    {
        using var connection = await RawConnection.OpenAsync(_port);
        var response = await connection.ExchangeAsync(RawRequest.Get(target));
        return response.Status == 200 ? response.Body : throw new IOException($"Prometheus responds to {target} with {response.Status}.");
    }

    public void Dispose() => _process.Dispose();

    private static int Minutes(Match time) =>
        int.Parse(time.Groups[1].Value, CultureInfo.InvariantCulture) * time.Groups[2].Value switch { "m" => 1, "h" => 60, _ => 1440 };

    private async Task<JsonArray> AskAsync(string query, string list) =>
        JsonNode.Parse(await GetAsync($"/api/v1/{query}"))!["data"]![list]!.AsArray();
}
