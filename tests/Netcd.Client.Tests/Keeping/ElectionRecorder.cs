using Netcd.Client.Elections;

namespace Netcd.Client.Tests.Keeping;

/// <summary>A process that only watches the election. Its network drops and delays messages, but is never partitioned.</summary>
internal sealed class ElectionRecorder : IDisposable
{
    private readonly LossyNetwork _network;
    private readonly NetcdClient _client;
    private Task _watching = Task.CompletedTask;

    public ElectionRecorder(ClientSimulation simulation, FakeStore store, Random random)
    {
        var clock = new SimulatedProcessClock(simulation, "witness");
        _network = new LossyNetwork(simulation, clock, store, random);
        _client = new NetcdClient(new NetcdClientOptions { Wrap = _ => _network, Time = clock });
    }

    /// <summary>The current leader, or null if there is none.</summary>
    public Leader? Leader { get; private set; }

    /// <summary>The number of leaders seen.</summary>
    public int LeadersSeen { get; private set; }

    /// <summary>The exception that stopped the watch, or null if it is running or was canceled.</summary>
    public Exception? Failure => _watching.Exception;

    public void Start(CancellationToken cancellationToken) => _watching = WatchAsync(cancellationToken);

    public void Recover() => _network.IsReliable = true;

    public void Dispose() => _client.Dispose();

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        var highest = 0UL;
        await foreach (var leader in new Election(_client, Ownership.Directory).WatchLeaderAsync(cancellationToken))
        {
            Leader = leader;
            if (leader is not null)
            {
                Assert.True(leader.Term > highest, "A later leader has no greater term.");
                (highest, LeadersSeen) = (leader.Term, LeadersSeen + 1);
            }
        }
    }
}
