using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.Mvcc.Requests;
using Netcd.TestKit.Processes;

namespace Netcd.Mvcc.Tests.Etcd;

/// <summary>A single-member etcd 3.4.23, accessed through its JSON gateway.</summary>
internal sealed class RealEtcd : IDisposable
{
    private readonly HttpClient _http = new();
    private readonly ServerProcess _process;

    private RealEtcd(ServerProcess process) => _process = process;

    /// <summary>Starts etcd with the zap logger. With the older logger, etcd aborts the response when it rejects a hash request.</summary>
    public static async Task<RealEtcd> StartAsync(string dataDir) => new(await ServerProcess.StartAsync(
        ServerProgram.Etcd, new ServerOptions { DataDir = dataDir, Extra = ["--logger", "zap"] }));

    public async Task<string> ApplyAsync(MvccRequest request)
    {
        var (path, body) = GatewayRequest.Of(request);
        return GatewayResponse.Of(request, await PostAsync(path, body));
    }

    public async Task<string> GrantAsync(long id)
    {
        var response = await PostAsync("lease/grant", new JsonObject { ["ID"] = id, ["TTL"] = 3600 });
        return ErrorOf(response) ?? $"granted {GatewayResponse.Revision(response)} {id}";
    }

    public async Task<string> RevokeAsync(long id)
    {
        var response = await PostAsync("lease/revoke", new JsonObject { ["ID"] = id });
        return ErrorOf(response) ?? $"done {GatewayResponse.Revision(response)}";
    }

    /// <summary>Compacts, and returns once the old revisions are physically removed.</summary>
    public async Task<string> CompactAsync(long revision)
    {
        var response = await PostAsync("kv/compaction", new JsonObject { ["revision"] = revision, ["physical"] = true });
        return ErrorOf(response) ?? $"done {GatewayResponse.Revision(response)}";
    }

    /// <summary>Requests HashKV through the peer endpoint.</summary>
    public async Task<string> HashAsync(long revision)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri($"{_process.Options.PeerUrl}/members/hashkv"))
        {
            Content = new StringContent($"{{\"revision\":{revision}}}", Encoding.UTF8, "application/json"),
        };
        using var response = await _http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        if (!response.IsSuccessStatusCode)
        {
            return GatewayResponse.Error($"etcdserver: {text.Trim()}");
        }

        var hash = JsonSerializer.Deserialize<JsonElement>(text);
        var compacted = hash.TryGetProperty("compact_revision", out var number) ? number.GetInt64() : 0;
        return $"{hash.GetProperty("hash").GetUInt32()} compacted {compacted} at "
            + $"{hash.GetProperty("header").GetProperty("revision").GetInt64()}";
    }

    public Task StopAsync() => _process.StopAsync();

    public void Dispose()
    {
        _http.Dispose();
        _process.Dispose();
    }

    private static string? ErrorOf(JsonElement response) =>
        response.TryGetProperty("error", out var error) ? GatewayResponse.Error(error.GetString() ?? "") : null;

    private async Task<JsonElement> PostAsync(string path, JsonObject body)
    {
        using var content = new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");
        using var response = await _http.PostAsync(new Uri($"{_process.Options.ClientUrl}/v3/{path}"), content);
        return await response.Content.ReadFromJsonAsync<JsonElement>();
    }
}
