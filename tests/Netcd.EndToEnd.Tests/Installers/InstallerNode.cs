using System.Net;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Installers;

/// <summary>The ports and data directory of one member, whose process gets no setting but the installer's.</summary>
internal sealed class InstallerNode(InstallerSite site, string name) : IDisposable
{
    private readonly int _clientPort = FreePorts.Take();
    private readonly int _httpPort = FreePorts.Take();
    private readonly int _peerPort = FreePorts.Take();
    private readonly int _metricsPort = FreePorts.Take();
    private ChildProcess? _process;

    public string Name { get; set; } = name;

    public string DataDir { get; } = Directory.CreateDirectory(site.Files.Child(name)).FullName;

    public string ClientUrl => UrlOf(_clientPort);

    public string HttpUrl => UrlOf(_httpPort);

    public string PeerUrl => UrlOf(_peerPort);

    public string MetricsUrl => $"http://127.0.0.1:{_metricsPort}";

    public ChildProcess Process => _process ?? throw new InvalidOperationException($"{Name} was never started.");

    public string Log => Process.Errors;

    public void Launch(IEnumerable<string> arguments, IReadOnlyDictionary<string, string> variables)
    {
        _process?.Dispose();
        _process = ChildProcess.Start(site.Package.Server.Path, arguments, variables);
    }

    public Task StopAsync(PosixSignal signal)
    {
        Process.Signal(signal);
        return Process.WaitForExitAsync();
    }

    /// <summary>Waits until the member is a voter with a quorum.</summary>
    public Task WaitUntilHealthyAsync() => WaitForAsync("is healthy", () => SendAsync(RawRequest.Get("/health")));

    /// <summary>Waits until the metrics port responds to a probe with 200.</summary>
    public Task WaitForProbeAsync(string target) => WaitForAsync($"passes {target}", async () =>
    {
        using var connection = await RawConnection.OpenAsync(IPAddress.Loopback, _metricsPort);
        return await connection.ExchangeAsync(RawRequest.Get(target));
    });

    /// <summary>Repeats a v3 call until it succeeds, as an installer's loop does.</summary>
    public async Task<JsonNode> RetryAsync(string method, string json) =>
        JsonNode.Parse((await WaitForAsync($"serves {method}", () => SendAsync(V3Gateway.Request(method, json)))).Body)!;

    /// <summary>Makes a v3 call that must succeed.</summary>
    public async Task<JsonNode> CallAsync(string method, string json)
    {
        var response = await SendAsync(V3Gateway.Request(method, json));
        Assert.True(response.Status == 200, $"{method}: {response.Body}\n{Log}");
        return JsonNode.Parse(response.Body)!;
    }

    /// <summary>Returns the message of a v3 call's error, by which etcd's client recognizes it. It is empty after a success.</summary>
    public async Task<string> ErrorOfAsync(string method, string json) =>
        $"{JsonNode.Parse((await SendAsync(V3Gateway.Request(method, json))).Body)?["message"]}";

    public Task<JsonNode> StatusAsync() => CallAsync("maintenance/status", "{}");

    public async Task<IEnumerable<string>> MemberNamesAsync() =>
        (await CallAsync("cluster/member/list", """{"linearizable":true}"""))["members"]!.AsArray()
            .Select(static member => $"{member?["name"]}").Order(StringComparer.Ordinal);

    /// <summary>Adds a learner, and returns the request that names it.</summary>
    public async Task<string> AddLearnerAsync(InstallerNode learner) =>
        $$"""{"ID":"{{(await CallAsync("cluster/member/add", learner.AsLearner()))["member"]?["ID"]}}"}""";

    /// <summary>Returns the request that adds this node as a learner.</summary>
    public string AsLearner() => $$"""{"peerURLs":["{{PeerUrl}}"],"isLearner":true}""";

    public Task<JsonNode> PutAsync(string key) => CallAsync("kv/put", KeyRequest(key));

    public async Task<bool> HasKeyAsync(string key) => (await CallAsync("kv/range", KeyRequest(key)))["kvs"] is not null;

    public async Task<string> ClusterVersionAsync() =>
        $"{JsonNode.Parse((await SendAsync(RawRequest.Get("/version"))).Body)?["etcdcluster"]}";

    public void Dispose() => _process?.Dispose();

    private static string KeyRequest(string key) => $$"""{"key":"{{V3Gateway.Base64(key)}}"}""";

    private string UrlOf(int port) => $"{(site.HasTls ? "https" : "http")}://127.0.0.1:{port}";

    private async Task<RawResponse> SendAsync(RawRequest request)
    {
        var port = site.HasHttpPort ? _httpPort : _clientPort;
        using var connection = await (site.HasTls
            ? RawConnection.OpenAsync(IPAddress.Loopback, port, site.Files.Authority.ClientOptions(site.Files.Good))
            : RawConnection.OpenAsync(IPAddress.Loopback, port));
        return await connection.ExchangeAsync(request);
    }

    private Task<RawResponse> WaitForAsync(string what, Func<Task<RawResponse>> send) => Poll.UntilAsync(
        $"{Name} {what}",
        async () =>
        {
            Assert.False(Process.HasExited, Log);
            try
            {
                return await send() is { Status: 200 } response ? response : null;
            }
            catch (IOException)
            {
                return null; // Not listening yet.
            }
        },
        () => Log);
}
