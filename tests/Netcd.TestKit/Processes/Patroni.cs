using System.Net;
using System.Runtime.Versioning;
using System.Text;
using System.Text.Json;

namespace Netcd.TestKit.Processes;

/// <summary>A PostgreSQL instance managed by Debian's Patroni, which uses netcd as its configuration store.</summary>
[SupportedOSPlatform("linux")]
public sealed class Patroni : IDisposable
{
    /// <summary>The Patroni scope, which prefixes its keys.</summary>
    public const string Cluster = "test";

    // PostgreSQL refuses to run as root, and detaches from its parent. A PID namespace ensures that it dies with the namespace's first
    // process.
    private static readonly string[] UnshareArguments =
    [
        "--pid", "--ipc", "--mount-proc", "--fork", "--kill-child", "--",
        Installed.Find("setpriv"), "--reuid", "postgres", "--regid", "postgres", "--init-groups", "--pdeathsig", "KILL", "--",
    ];

    // Stands in for systemd. PostgreSQL outlives Patroni, because this script is the namespace's first process.
    private const string Supervisor =
        """
        while :; do
            /usr/bin/patroni "$1" &
            until [ -e "$1.stop" ]; do sleep 0.2; done
            kill $!; wait $!; touch "$1.stopped"
            while [ -e "$1.stop" ]; do sleep 0.2; done
        done
        """;

    private readonly HttpClient _http;
    private readonly ChildProcess _process;

    private Patroni(string name, string settings, int port, ChildProcess process)
    {
        (Name, Settings, _process) = (name, settings, process);
        _http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}/") };
    }

    public string Name { get; }

    /// <summary>The path of its configuration file.</summary>
    public string Settings { get; }

    public string Log => _process.Output + _process.Errors;

    /// <summary>Starts Patroni. Requires root.</summary>
    /// <param name="name">The node's name in the Patroni cluster.</param>
    /// <param name="directory">A new directory for its data.</param>
    /// <param name="clientUrls">The client URLs of the netcd members.</param>
    /// <param name="discoversMembers">Whether it lists the members. It does so before its login, which authentication forbids.</param>
    /// <param name="section">The configuration section, which selects the API: <c>etcd</c> or <c>etcd3</c>.</param>
    /// <param name="retrySeconds">How long a primary stays one while its store does not respond.</param>
    /// <param name="loopSeconds">How often it reads the store and renews its lock.</param>
    public static Patroni Start(
        string name, string directory, IEnumerable<string> clientUrls, bool discoversMembers, string section = "etcd3",
        int retrySeconds = 10, int loopSeconds = 1)
    {
        var port = FreePorts.Take();
        var postgres = $"127.0.0.1:{FreePorts.Take()}";
        Directory.CreateDirectory(directory);
        File.SetUnixFileMode(directory, (UnixFileMode)0b111_111_111); // The postgres user stores its data here.
        var settings = Path.Combine(directory, "patroni.yml");
        File.WriteAllText(
            settings,
            $$"""
            scope: {{Cluster}}
            name: {{name}}
            restapi: { listen: "127.0.0.1:{{port}}", connect_address: "127.0.0.1:{{port}}" }
            {{section}}:
              hosts: "{{string.Join(',', clientUrls.Select(static url => new Uri(url).Authority))}}"
              username: patroni
              password: p
              {{(discoversMembers ? "" : "use_proxies: true")}}
            bootstrap:
              dcs: { ttl: {{3 * retrySeconds}}, loop_wait: {{loopSeconds}}, retry_timeout: {{retrySeconds}} }
              initdb: [ encoding: UTF8, no-sync ]
            postgresql:
              listen: "{{postgres}}"
              connect_address: "{{postgres}}"
              data_dir: "{{directory}}/data"
              pgpass: "{{directory}}/passwords"
              bin_dir: "{{FindPostgresBin()}}"
              authentication: { superuser: { username: postgres }, replication: { username: replicator } }
              pg_hba: [ host all all 127.0.0.1/32 trust, host replication all 127.0.0.1/32 trust ]
              parameters: { unix_socket_directories: "", dynamic_shared_memory_type: mmap, fsync: "off" }
            """);
        var process = ChildProcess.Start(
            Installed.Find("unshare"),
            [.. UnshareArguments, "/bin/sh", "-c", Supervisor, "sh", settings],
            new Dictionary<string, string> { ["HOME"] = directory, ["PYTHONDONTWRITEBYTECODE"] = "1" });
        return new Patroni(name, settings, port, process);
    }

    /// <summary>Stops Patroni with SIGTERM. While the cluster is paused, that leaves PostgreSQL running.</summary>
    public async Task StopAsync()
    {
        await File.WriteAllTextAsync($"{Settings}.stop", "");
        await Poll.UntilAsync("Patroni has stopped", () => File.Exists($"{Settings}.stopped"));
        File.Delete($"{Settings}.stopped");
    }

    /// <summary>Starts Patroni again after <see cref="StopAsync"/>.</summary>
    public void Resume() => File.Delete($"{Settings}.stop");

    /// <summary>Returns whether the node is healthy and has the given role: <c>leader</c> or <c>replica</c>.</summary>
    public async Task<bool> HasRoleAsync(string role) => (await SendAsync(HttpMethod.Get, role, json: "")).Status == HttpStatusCode.OK;

    /// <summary>Returns the PostgreSQL timeline, which increases with each promotion.</summary>
    public async Task<int> TimelineAsync()
    {
        using var status = JsonDocument.Parse((await SendAsync(HttpMethod.Get, "patroni", json: "")).Text);
        return status.RootElement.GetProperty("timeline").GetInt32();
    }

    /// <summary>Calls Patroni's REST API. Status 0 means no response.</summary>
    public async Task<(HttpStatusCode Status, string Text)> SendAsync(HttpMethod method, string path, string json)
    {
        using var request = new HttpRequestMessage(method, path) { Content = new StringContent(json, Encoding.UTF8, "application/json") };
        try
        {
            using var response = await _http.SendAsync(request);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (HttpRequestException failure)
        {
            return (0, failure.Message);
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        _process.Dispose();
    }

    /// <summary>Finds the newest bin directory. Debian has one per PostgreSQL version.</summary>
    private static string FindPostgresBin() => Path.Combine(Directory.GetDirectories("/usr/lib/postgresql").Order().Last(), "bin");
}
