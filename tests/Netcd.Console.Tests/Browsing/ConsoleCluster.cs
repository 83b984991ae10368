using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Console.Tests.Browsing;

/// <summary>A cluster of member processes on the loopback address, each serving the console.</summary>
internal sealed class ConsoleCluster : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly List<ServerProcess> _members = [];
    private readonly List<int> _consolePorts = [];

    public IReadOnlyList<ServerProcess> Members => _members;

    public IEnumerable<ServerProcess> Running => _members.Where(member => !member.HasExited);

    public V3TestClient V3 => new(Running.First());

    public static async Task<ConsoleCluster> StartAsync(int memberCount, params string[] flags)
    {
        var cluster = new ConsoleCluster();
        try
        {
            await cluster.LaunchAsync(memberCount, flags);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the URL of a member's console.</summary>
    public string ConsoleUrl(ServerProcess member) => $"http://127.0.0.1:{_consolePorts[_members.IndexOf(member)]}/console/";

    public async Task<ServerProcess> LeaderAsync()
    {
        var leader = await Poll.UntilAsync("there is a leader", async () => await ReadAsync("/v2/members/leader"), explain: Logs);
        return _members.Single(member => member.Options.Name == $"{leader["name"]}");
    }

    /// <summary>Writes a key as another client would.</summary>
    public async Task PutAsync(string key, string value)
    {
        var response = await Running.First().SendAsync(
            RawRequest.WithForm("PUT", $"/v2/keys{key}", $"value={Uri.EscapeDataString(value)}"));
        Assert.True(response.Status is 200 or 201, $"{key}: {response.Status} {response.Body}");
    }

    /// <summary>Writes many keys as fast as the member accepts them.</summary>
    public async Task FillAsync(IReadOnlyList<string> keys)
    {
        const int Writers = 64;
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async writer =>
        {
            using var connection = await Running.First().ConnectAsync();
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
        var top = await ReadAsync("/v2/keys/");
        foreach (var node in top?["node"]?["nodes"]?.AsArray() ?? [])
        {
            var key = string.Join('/', $"{node!["key"]}".Split('/').Select(Uri.EscapeDataString));
            var response = await SendAsync(RawRequest.Create("DELETE", $"/v2/keys{key}?recursive=true", headers: [], body: null));
            Assert.True(response.Status == 200, $"{key}: {response.Status} {response.Body}");
        }
    }

    public async Task<RawResponse> SendAsync(RawRequest request) => await Running.First().SendAsync(request);

    /// <summary>Returns the value of a key, or null if it does not exist.</summary>
    public async Task<string?> ValueAsync(string key) =>
        (await ReadAsync($"/v2/keys{key}?quorum=true"))?["node"]?["value"]?.GetValue<string>();

    /// <summary>Restarts a killed member with its data and ports, and waits until it is healthy.</summary>
    public async Task RestartAsync(ServerProcess killed)
    {
        var member = ServerProcess.Launch(killed.Program, killed.Options);
        _members[_members.IndexOf(killed)] = member;
        await Poll.UntilAsync($"{member.Options.Name} is healthy again", () => HealthAsync(member), explain: Logs);
    }

    public ValueTask DisposeAsync()
    {
        _members.ForEach(member => member.Dispose());
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<JsonNode?> ReadAsync(string target)
    {
        var response = await Running.First().GetAsync(target);
        return response.Status == 200 ? JsonNode.Parse(System.Text.Encoding.Latin1.GetBytes(response.Body)) : null;
    }

    private async Task LaunchAsync(int memberCount, string[] flags)
    {
        var memberOptions = Enumerable.Range(1, memberCount)
            .Select(number =>
                new ServerOptions { Name = $"n{number}", DataDir = _directory.Child($"n{number}"), HeartbeatMs = 50, ElectionMs = 500 })
            .ToArray();
        foreach (var options in memberOptions)
        {
            _consolePorts.Add(FreePorts.Take());
            _members.Add(ServerProcess.Launch(ServerProgram.Netcd(typeof(ConsoleCluster).Assembly), options with
            {
                InitialCluster = string.Join(',', memberOptions.Select(other => $"{other.Name}={other.PeerUrl}")),
                Extra = ["--console-urls", $"http://127.0.0.1:{_consolePorts[^1]}", .. flags],
            }));
        }

        foreach (var member in _members)
        {
            await Poll.UntilAsync($"{member.Options.Name} is healthy", () => HealthAsync(member), explain: Logs);
        }
    }

    private static async Task<string?> HealthAsync(ServerProcess member)
    {
        if (member.HasExited)
        {
            throw new ServerExitedException(member.Log);
        }

        try
        {
            return (await member.GetAsync("/health")).Status == 200 ? "healthy" : null;
        }
        catch (IOException)
        {
            return null; // Not listening yet.
        }
    }

    private string Logs() => string.Join('\n', _members.Select(member => member.Log));
}
