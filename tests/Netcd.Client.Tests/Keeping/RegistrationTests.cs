using Netcd.Client.Contents;
using Netcd.Client.Services;

namespace Netcd.Client.Tests.Keeping;

/// <summary>Tests how watchers of the directory see a service registration, in virtual time.</summary>
public sealed class RegistrationTests
{
    [Fact]
    public async Task A_clock_jump_does_not_remove_a_registration()
    {
        SynchronizationContext.SetSynchronizationContext(null); // With a context, continuations would be posted instead of running inline.
        var (simulation, random) = (new ClientSimulation(), new Random(1));
        var store = new FakeStore(simulation, random);
        var clock = new SimulatedProcessClock(simulation, "service");
        using var network = new LossyNetwork(simulation, clock, store, random) { IsReliable = true };
        using var client = new NetcdClient(new NetcdClientOptions { Wrap = _ => network, Time = clock });
        using var cancellation = new CancellationTokenSource();
        var seen = new List<string>();
        var watching = WatchAsync();
        simulation.Advance(TimeSpan.FromSeconds(1));
        var starting = ServiceRegistration.StartAsync(client, "/services/a", "http://a", TimeSpan.FromSeconds(10));
        simulation.Advance(TimeSpan.FromMinutes(1));

        clock.WallClockOffset = TimeSpan.FromHours(1);
        simulation.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(["", "/services/a"], seen);

        var disposing = (await starting).DisposeAsync();
        simulation.Advance(TimeSpan.FromMinutes(1));
        await disposing;
        cancellation.Cancel();
        await watching;
        Assert.Equal(["", "/services/a", ""], seen);

        async Task WatchAsync()
        {
            try
            {
                await foreach (var content in DirectoryContent.WatchAsync(client, "/services", cancellation.Token))
                {
                    seen.Add(string.Join(',', content.Keys.Keys));
                }
            }
            catch (OperationCanceledException)
            {
            }
        }
    }
}
