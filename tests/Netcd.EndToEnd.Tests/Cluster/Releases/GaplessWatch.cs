using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Releases;

/// <summary>
/// Watches all keys as root from the first revision on. When its member goes away it resumes at the next one, as etcd's client does.
/// It fails if a revision is missing or repeated, or if it would have to list again.
/// </summary>
internal sealed class GaplessWatch : IAsyncDisposable
{
    private readonly ProcessCluster _cluster;
    private readonly CancellationTokenSource _stop = new();
    private readonly Dictionary<string, ulong> _keys = [];
    private readonly Task _watching;
    private ulong _revision = 1;

    public GaplessWatch(ProcessCluster cluster, int firstMember)
    {
        _cluster = cluster;
        _watching = Task.Run(() => WatchAsync(firstMember));
    }

    public async Task WaitForAsync(ulong revision)
    {
        await Poll.UntilAsync(
            $"a watch reaches revision {revision}",
            () => Task.FromResult(_watching.IsCompleted || Volatile.Read(ref _revision) >= revision ? "yes" : null),
            () => $"It is at {_revision}.\n{_cluster.LogTails()}");
        if (_watching.IsCompleted)
        {
            await _watching;
        }
    }

    /// <summary>Stops, and returns the revision of each key according to the events.</summary>
    public async Task<IReadOnlyDictionary<string, ulong>> FinishAsync()
    {
        await _stop.CancelAsync();
        await _watching;
        return _keys;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task WatchAsync(int turn)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        for (; !_stop.IsCancellationRequested && await pace.WaitForNextTickAsync(); turn++)
        {
            try
            {
                var members = _cluster.Members;
                await FollowAsync(new V3GatewayClient(members[turn % members.Count].Options));
            }
            catch (Exception failure) when (failure is IOException or ObjectDisposedException or TimeoutException)
            {
                // The member is being replaced, or the watch was stopped.
            }
        }
    }

    private async Task FollowAsync(V3GatewayClient client)
    {
        using var connection = await client.ConnectAsync();
        await using var registration = _stop.Token.Register(connection.Dispose);
        if (await connection.ExchangeAsync(client.Request("auth/authenticate", V3GatewayClient.Login("root", "root")))
            is not { Status: 200 } login)
        {
            return;
        }

        var create = $$$"""{"create_request":{{{{V3GatewayClient.AllKeys}}},"start_revision":{{{_revision + 1}}}}}""";
        await connection.SendAsync((client with { Token = $"{V3Json.Parse(login.Body)["token"]}" }).Request("watch", create).Bytes);
        if ((await connection.ReadHeadAsync()).Status != 200)
        {
            return;
        }

        for (var line = ""; await connection.ReadChunkAsync() is { } chunk;)
        {
            if ((line += chunk).EndsWith('\n')) // etcd sends a long message and its newline in separate chunks.
            {
                var response = V3Json.Parse(line)["result"];
                Assert.True(response?["compact_revision"] is null, $"{client.Server.Name} makes a watch at {_revision} list again: {line}");
                if (response is null || response["canceled"] is not null)
                {
                    return;
                }

                Record(response["events"]?.AsArray() ?? []);
                line = "";
            }
        }
    }

    /// <summary>Each revision of these tests has one event.</summary>
    private void Record(JsonArray events)
    {
        foreach (var change in events)
        {
            var (key, revision) = (V3Json.Text(change?["kv"]?["key"]), V3Json.Number(change?["kv"]?["mod_revision"]));
            Assert.Equal(_revision + 1, revision);
            _keys[key] = revision;
            if ($"{change?["type"]}" == "DELETE")
            {
                _keys.Remove(key);
            }

            Volatile.Write(ref _revision, revision);
        }
    }
}
