using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Ctl.Tests.Differential;

/// <summary>The running servers of a <see cref="ServerSetup"/>, each on a new, empty data directory.</summary>
internal sealed class RunningServers : IDisposable
{
    /// <summary>
    /// The store index before the first call. It is padded to a fixed value, because on a busy machine a member may publish itself
    /// twice.
    /// </summary>
    private const ulong FirstIndex = 30;

    /// <summary>The calls give root this password. The test uses it to read while authentication is enabled.</summary>
    private const string Root = "root:secret";

    private readonly ServerSetup _plan;
    private readonly TemporaryDirectory _directory = new();
    private readonly Dictionary<string, ServerProcess> _servers = [];
    private readonly Dictionary<string, string> _placeholders;

    private RunningServers(ServerSetup plan)
    {
        _plan = plan;
        _placeholders = new Dictionary<string, string>(plan.Placeholders);
    }

    /// <summary>Starts the servers and waits until they are ready for the first call.</summary>
    public static async Task<RunningServers> LaunchAsync(ServerProgram program, ServerSetup plan)
    {
        var servers = new RunningServers(plan);
        try
        {
            await Task.WhenAll(plan.Servers.Select(server => servers.StartAsync(program, server.Key, server.Value)));
            await servers.PrepareAsync();
            return servers;
        }
        catch
        {
            servers.Dispose();
            throw;
        }
    }

    /// <summary>Returns the arguments of a call with all placeholders expanded.</summary>
    public string[] ArgumentsOf(CallFile.Call call)
    {
        var hasEndpoint = call.Arguments.Any(word => word is "--endpoints" or "--endpoint" or "--peers" or "-C");
        return [.. (hasEndpoint ? [] : _plan.Flags).Concat(call.Arguments).Select(ExpandPlaceholders)];
    }

    /// <summary>Waits until all members have applied the last call's writes, because the next call may go to any of them.</summary>
    public async Task WaitForReplicationAsync()
    {
        if (_plan.Down is not null)
        {
            await Poll.UntilAsync("all members have the same", CheckIndexesMatchAsync, explain: Logs);
        }
    }

    /// <summary>Stops the servers and frees their ports.</summary>
    public Task StopAsync() => Task.WhenAll(_servers.Values.Select(server => server.StopAsync()));

    public void Dispose()
    {
        foreach (var server in _servers.Values)
        {
            server.Dispose();
        }

        _directory.Dispose();
    }

    private async Task StartAsync(ServerProgram program, string placeholder, ServerOptions options)
    {
        var server = await ServerProcess.StartAsync(
            _plan.EtcdOnly.Contains(placeholder) ? ServerProgram.Etcd : program, options with { DataDir = _directory.Child(placeholder) });
        lock (_servers)
        {
            _servers.Add(placeholder, server);
            _placeholders.Add(placeholder, options.SecureClientPort is null ? options.ClientUrl : options.SecureClientUrl);
        }
    }

    private async Task PrepareAsync()
    {
        var first = _servers["url"];
        var members = await Poll.UntilAsync("all members are announced", () => TryGetMembersAsync(first), explain: Logs);
        foreach (var member in members)
        {
            _placeholders.Add($"id{$"{member!["name"]}"[1..]}", $"{member["id"]}"); // {id1} is the ID of n1.
        }

        if (_plan.Down is { } down)
        {
            // Wait for the final cluster version. After that, the cluster writes nothing on its own.
            await Poll.UntilAsync("the version is final", () => TryGetFinalVersionAsync(first), explain: Logs);
            _servers.Remove(down, out var victim);
            await victim!.KillAsync();
            victim.Dispose();
        }

        await Task.WhenAll(_servers.Values.Select(async server =>
        {
            if (_plan.Down is null || server == first)
            {
                await Poll.UntilAsync("the first index is reached", () => PadIndexAsync(server), explain: Logs);
            }
        }));
        await WaitForReplicationAsync();
    }

    /// <summary>Returns the members, or null until each has published its name.</summary>
    private static async Task<JsonArray?> TryGetMembersAsync(ServerProcess server)
    {
        var members = JsonNode.Parse((await server.GetAsync("/v2/members")).Body)?["members"]?.AsArray();
        return members?.All(member => $"{member?["name"]}".Length > 0) == true ? members : null;
    }

    private static async Task<string?> TryGetFinalVersionAsync(ServerProcess server) =>
        (await server.GetAsync("/version")).Body is var version && version.Contains("\"etcdcluster\":\"3.4.0\"", StringComparison.Ordinal)
            ? version
            : null;

    /// <summary>Writes a padding key. Returns null until the store reaches <see cref="FirstIndex"/>.</summary>
    private static async Task<string?> PadIndexAsync(ServerProcess server)
    {
        var written = await server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/_first", "value=x"));
        Assert.InRange(written.EtcdIndex, 0UL, FirstIndex);
        return written.EtcdIndex == FirstIndex ? "yes" : null;
    }

    /// <summary>Returns null while the members' indexes differ or there is no leader.</summary>
    private async Task<string?> CheckIndexesMatchAsync()
    {
        var responses = await Task.WhenAll(_servers.Values.Select(ReadPaddingKeyAsync));
        var isSame = responses.All(response => response.Status == 200 && response.EtcdIndex == responses[0].EtcdIndex);
        return isSame ? "yes" : null;
    }

    /// <summary>Reads as a guest while that is allowed, because etcd runs bcrypt for each request with a password.</summary>
    private static async Task<RawResponse> ReadPaddingKeyAsync(ServerProcess server) =>
        await server.GetAsync("/v2/keys/_first") is { Status: not 401 } response
            ? response
            : await server.SendAsync(BasicAuth.Request("GET", "/v2/keys/_first", Root));

    private string ExpandPlaceholders(string argument) =>
        _placeholders.Aggregate(argument, (text, word) => text.Replace($"{{{word.Key}}}", word.Value, StringComparison.Ordinal));

    private string Logs() => string.Join('\n', _servers.Values.Select(server => server.Log));
}
