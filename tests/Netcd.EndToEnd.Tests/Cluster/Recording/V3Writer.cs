using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Recording;

/// <summary>Writes a new v3 key through each member in turn, and records which writes were acknowledged.</summary>
internal sealed class V3Writer : IAsyncDisposable
{
    private readonly ProcessCluster _cluster;
    private readonly string? _user;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task<Dictionary<string, ulong>> _writing;
    private int _acknowledged;

    /// <param name="cluster">The cluster.</param>
    /// <param name="user">The name and password to log in with; null for none.</param>
    public V3Writer(ProcessCluster cluster, string? user)
    {
        (_cluster, _user) = (cluster, user);
        _writing = Task.Run(WriteAsync);
    }

    public Task WaitForWritesAsync(int count)
    {
        var target = Volatile.Read(ref _acknowledged) + count;
        return Poll.UntilAsync(
            $"{count} v3 writes are acknowledged",
            () => Task.FromResult(_writing.IsCompleted || Volatile.Read(ref _acknowledged) >= target ? "yes" : null),
            _cluster.LogTails);
    }

    /// <summary>Stops, and checks that a member has each acknowledged write at its revision.</summary>
    public async Task AssertNothingLostAsync(V3GatewayClient reader)
    {
        await _stop.CancelAsync();
        var written = await _writing;
        var stored = (await reader.CallAsync("kv/range", $"{{{V3GatewayClient.AllKeys}}}"))["kvs"]!.AsArray()
            .ToDictionary(static key => V3Json.Text(key?["key"]), static key => V3Json.Number(key?["mod_revision"]));
        Assert.NotEmpty(written);
        Assert.All(written, write => Assert.Equal(write.Value, stored.GetValueOrDefault(write.Key)));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await ((Task)_writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task<Dictionary<string, ulong>> WriteAsync()
    {
        var written = new Dictionary<string, ulong>();
        string? token = null;
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        for (var number = 0; !_stop.IsCancellationRequested && await pace.WaitForNextTickAsync(); number++)
        {
            var (members, key) = (_cluster.Members, $"app/{number}");
            var value = new string('v', number % 3 * 1000); // Short and long values are stored differently.
            var client = new V3GatewayClient(members[number % members.Count].Options, token);
            try
            {
                var response = await client.SendAsync("kv/put", V3Json.Put(key, value, lease: 0).ToJsonString());
                if (response.Status == 200)
                {
                    written[key] = V3Json.RevisionOf(V3Json.Parse(response.Body));
                    Interlocked.Increment(ref _acknowledged);
                }
                else if (_user is not null && response.Status is 400 or 401
                    && await (client with { Token = null }).SendAsync("auth/authenticate", V3GatewayClient.Login(_user, _user))
                        is { Status: 200 } login)
                {
                    token = $"{V3Json.Parse(login.Body)["token"]}"; // An etcd loses its tokens at a restart.
                }
            }
            catch (Exception failure) when (failure is IOException or TimeoutException)
            {
                // The member is being replaced.
            }
        }

        return written;
    }
}
