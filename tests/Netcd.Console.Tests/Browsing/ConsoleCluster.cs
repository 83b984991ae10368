using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Console.Tests.Browsing;

/// <summary>A cluster of member processes on the loopback address, each serving the console.</summary>
internal sealed class ConsoleCluster(ProcessCluster cluster) : IAsyncDisposable
{
    public IReadOnlyList<ProcessMember> Members => cluster.Members;

    public IReadOnlyList<ProcessMember> Running => cluster.Reachable;

    public V3TestClient V3 => new(Running[0].Running);

    public static Task<ConsoleCluster> StartAsync(int memberCount, params string[] flags) =>
        StartAsync(memberCount, options => options with { Extra = [.. options.Extra, .. flags] });

    public static async Task<ConsoleCluster> StartAsync(int memberCount, Func<ServerOptions, ServerOptions> configure) =>
        new(await ProcessCluster.StartAsync(ProcessClusterOptions.Of(ServerProgram.Netcd(typeof(ConsoleCluster).Assembly), memberCount) with
        {
            UsesV2 = false,
            Configure = options =>
                configure(options with { Extra = ["--console-urls", $"http://127.0.0.1:{FreePorts.Take()}", "--bcrypt-cost=4"] }),
        }));

    /// <summary>Returns the URL of a member's console.</summary>
    public static string ConsoleUrl(ProcessMember member) => $"{member.Options.Extra[1]}/console/";

    public Task<ProcessMember> LeaderAsync() => cluster.LeaderAsync();

    /// <summary>Writes a key as another client would.</summary>
    public async Task PutAsync(string key, string value)
    {
        var response = await Running[0].SendAsync(
            RawRequest.WithForm("PUT", $"/v2/keys{key}", $"value={Uri.EscapeDataString(value)}"));
        Assert.True(response.Status is 200 or 201, $"{key}: {response.Status} {response.Body}");
    }

    /// <summary>Writes many keys as fast as the member accepts them.</summary>
    public async Task FillAsync(IReadOnlyList<string> keys)
    {
        const int Writers = 64;
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            using var connection = await Running[0].Running.ConnectAsync();
            for (var index = writer; index < keys.Count; index += Writers)
            {
                var response = await connection.ExchangeAsync(
                    RawRequest.WithForm("PUT", $"/v2/keys{keys[index]}?noValueOnSuccess=true", $"value=value-{index}"));
                Assert.True(response.Status is 200 or 201, $"{keys[index]}: {response.Status} {response.Body}");
            }
        }));
    }

    /// <summary>Deletes the keys of both APIs, except v2's hidden ones at the top level.</summary>
    public async Task ClearAsync()
    {
        await V3.DeleteAsync("\0", end: "\0");
        var top = await Running[0].TryReadAsync("/v2/keys/");
        foreach (var node in top?["node"]?["nodes"]?.AsArray() ?? [])
        {
            var key = string.Join('/', $"{node!["key"]}".Split('/').Select(Uri.EscapeDataString));
            var response = await SendAsync(RawRequest.Create("DELETE", $"/v2/keys{key}?recursive=true", headers: [], body: null));
            Assert.True(response.Status == 200, $"{key}: {response.Status} {response.Body}");
        }
    }

    public async Task<RawResponse> SendAsync(RawRequest request) => await Running[0].SendAsync(request);

    /// <summary>Returns the value of a key, or null if it does not exist.</summary>
    public async Task<string?> ValueAsync(string key) =>
        (await Running[0].TryReadAsync($"/v2/keys{key}?quorum=true"))?["node"]?["value"]?.GetValue<string>();

    public ValueTask DisposeAsync() => cluster.DisposeAsync();
}
