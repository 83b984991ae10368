using Netcd.TestKit.Clusters;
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
    private readonly ProcessCluster _cluster;
    private readonly Dictionary<string, string> _placeholders;

    private RunningServers(ServerProgram program, ServerSetup plan)
    {
        var options = new Queue<ServerOptions>(plan.Servers.Values);
        _plan = plan;
        _placeholders = new Dictionary<string, string>(plan.Placeholders);
        _cluster = ProcessCluster.Create(new ProcessClusterOptions
        {
            Programs = [.. plan.Servers.Keys.Select(placeholder => plan.EtcdOnly.Contains(placeholder) ? ServerProgram.Etcd : program)],
            Configure = fresh => options.Dequeue() with { DataDir = fresh.DataDir },
        });
    }

    /// <summary>Starts the servers and waits until they are ready for the first call.</summary>
    public static async Task<RunningServers> LaunchAsync(ServerProgram program, ServerSetup plan)
    {
        var servers = new RunningServers(program, plan);
        try
        {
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
            await Poll.UntilAsync("all members have the same", CheckIndexesMatchAsync, _cluster.LogTails);
        }
    }

    public void Dispose() => _cluster.Dispose();

    private async Task PrepareAsync()
    {
        await _cluster.LaunchAsync();
        await _cluster.WaitUntilPublishedAsync();
        var servers = _plan.Servers.Keys.Zip(_cluster.Members).ToDictionary();
        foreach (var (placeholder, member) in servers)
        {
            _placeholders.Add(placeholder, member.Options.AdvertisedClientUrl ?? member.Options.ClientUrl);
            _placeholders.TryAdd($"id{member.Name[1..]}", member.Id); // {id1} is the ID of n1.
        }

        var first = servers["url"];
        if (_plan.Down is { } down)
        {
            // Wait for the final cluster version. After that, the cluster writes nothing on its own.
            await Poll.UntilAsync("the version is final", () => TryGetFinalVersionAsync(first), _cluster.LogTails);
            await servers[down].KillAsync();
        }

        await Task.WhenAll((_plan.Down is null ? _cluster.Members : [first])
            .Select(server => Poll.UntilAsync("the first index is reached", () => PadIndexAsync(server), _cluster.LogTails)));
        await WaitForReplicationAsync();
    }

    private static async Task<string?> TryGetFinalVersionAsync(ProcessMember server) =>
        (await server.GetAsync("/version")).Body is var version && version.Contains("\"etcdcluster\":\"3.4.0\"", StringComparison.Ordinal)
            ? version
            : null;

    /// <summary>Writes a padding key. Returns null until the store reaches <see cref="FirstIndex"/>.</summary>
    private static async Task<string?> PadIndexAsync(ProcessMember server)
    {
        var written = await server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/_first", "value=x"));
        Assert.InRange(written.EtcdIndex, 0UL, FirstIndex);
        return written.EtcdIndex == FirstIndex ? "yes" : null;
    }

    /// <summary>Returns null while the members' indexes differ or there is no leader.</summary>
    private async Task<string?> CheckIndexesMatchAsync()
    {
        var responses = await Task.WhenAll(_cluster.Reachable.Select(ReadPaddingKeyAsync));
        var isSame = responses.All(response => response.Status == 200 && response.EtcdIndex == responses[0].EtcdIndex);
        return isSame ? "yes" : null;
    }

    /// <summary>Reads as a guest while that is allowed, because etcd runs bcrypt for each request with a password.</summary>
    private static async Task<RawResponse> ReadPaddingKeyAsync(ProcessMember server) =>
        await server.GetAsync("/v2/keys/_first") is { Status: not 401 } response
            ? response
            : await server.SendAsync(BasicAuth.Request("GET", "/v2/keys/_first", Root));

    private string ExpandPlaceholders(string argument) =>
        _placeholders.Aggregate(argument, (text, word) => text.Replace($"{{{word.Key}}}", word.Value, StringComparison.Ordinal));
}
