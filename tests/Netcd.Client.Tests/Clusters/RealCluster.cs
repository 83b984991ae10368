using Netcd.TestKit.Processes;

namespace Netcd.Client.Tests.Clusters;

/// <summary>A cluster of real processes: netcd, or Debian's etcd with its v2 API.</summary>
internal sealed class RealCluster : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly ServerProgram _program;
    private readonly ServerOptions[] _memberOptions;
    private readonly ServerProcess?[] _members;

    private RealCluster(ServerProgram program, int count)
    {
        _program = program;
        ServerOptions[] options = [.. Enumerable.Range(1, count).Select(number => new ServerOptions
        {
            Name = $"n{number}",
            DataDir = _directory.Child($"n{number}"),
            HeartbeatMs = count == 1 ? 20 : 100,
            ElectionMs = count == 1 ? 100 : 1000, // Shorter timeouts would cause repeated elections on a busy machine.
        })];
        var initialCluster = string.Join(',', options.Select(place => $"{place.Name}={place.PeerUrl}"));
        _memberOptions = [.. options.Select(place => place with { InitialCluster = initialCluster })];
        _members = new ServerProcess?[count];
    }

    /// <summary>Every server program and cluster size that the client must support.</summary>
    public static TheoryData<string, int> All => new() { { "netcd", 1 }, { "netcd", 3 }, { "etcd", 1 }, { "etcd", 3 } };

    public IReadOnlyList<Uri> Endpoints => [.. _memberOptions.Select(place => new Uri(place.ClientUrl))];

    public static async Task<RealCluster> StartAsync(string program, int members)
    {
        var cluster = new RealCluster(program == "etcd" ? ServerProgram.Etcd : ServerProgram.Netcd(typeof(RealCluster).Assembly), members);
        try
        {
            for (var member = 0; member < members; member++)
            {
                cluster.Launch(member);
            }

            await cluster.WaitUntilHealthyAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public NetcdClient Connect() => new(Endpoints);

    /// <summary>Kills the leader and restarts it once another member leads. A single member is just killed and restarted.</summary>
    public async Task ReplaceLeaderAsync()
    {
        using var client = Connect();
        var leader = await client.Members.GetLeaderAsync();
        var number = Array.FindIndex(_memberOptions, place => place.Name == leader.Name);
        await _members[number]!.KillAsync();
        if (_members.Length > 1)
        {
            await WaitUntilHealthyAsync();
        }

        Launch(number);
        await WaitUntilHealthyAsync();
    }

    public ValueTask DisposeAsync()
    {
        foreach (var member in _members)
        {
            member?.Dispose();
        }

        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    private void Launch(int number)
    {
        _members[number]?.Dispose();
        _members[number] = ServerProcess.Launch(_program, _memberOptions[number]);
    }

    /// <summary>Waits until a write succeeds, which requires a leader.</summary>
    private async Task WaitUntilHealthyAsync()
    {
        using var client = Connect();
        await Poll.UntilAsync(
            "the cluster takes writes", () => TryWriteAsync(client), explain: () => string.Concat(_members.Select(member => member?.Log)));
    }

    private static async Task<string?> TryWriteAsync(NetcdClient client)
    {
        try
        {
            await client.Keys.SetAsync("/healthy", "yes");
            return "yes";
        }
        catch (NetcdException)
        {
            return null;
        }
    }
}
