using System.Runtime.CompilerServices;
using Netcd.TestKit;

namespace Netcd.Client.Tests.Keeping;

/// <summary>
/// Tests mutual exclusion under process, clock and network faults: no two processes ever claim the lock or leadership at once, and
/// fencing tokens increase.
/// </summary>
public sealed class MutualExclusionTests
{
    private const int MaxSteps = 150;

    [Fact]
    public void A_lock_has_one_holder_under_pauses_clock_jumps_and_outages() =>
        RunAllSeeds((random, simulation) => Simulate(random, simulation, new FakeStore(simulation, random), Ownership.AcquireLockAsync));

    [Fact]
    public void An_election_has_one_leader_under_pauses_clock_jumps_and_outages() => RunAllSeeds((random, simulation) =>
    {
        var store = new FakeStore(simulation, random);
        using var cancellation = new CancellationTokenSource();
        using var observer = new ElectionRecorder(simulation, store, random);
        observer.Start(cancellation.Token);

        var losses = Simulate(random, simulation, store, Ownership.CampaignAsync);
        observer.Recover();
        simulation.Advance(TimeSpan.FromMinutes(10)); // The observer may be far behind.

        Assert.Null(observer.Failure);
        Assert.True(observer.LeadersSeen > 0, "Nobody was seen to lead.");
        Assert.Null(observer.Leader); // All contenders have stopped.
        cancellation.Cancel();
        return losses;
    });

    private static void RunAllSeeds(Func<Random, ClientSimulation, int> simulate, [CallerMemberName] string test = "")
    {
        var replayed = Environment.GetEnvironmentVariable("NETCD_SEED") is { Length: > 0 } seed ? int.Parse(seed) : (int?)null;
        var seeds = replayed is { } one ? [one] : Enumerable.Range(1, LongRun.Inputs(inFull: 500, inLongRun: 100_000));
        var losses = 0;
        ClientSimulation? simulation = null;
        SynchronizationContext.SetSynchronizationContext(null); // With a context, continuations would be posted instead of running inline.
        foreach (var number in seeds)
        {
            try
            {
                losses += simulate(new Random(number), simulation = new ClientSimulation());
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException(
                    $"Replay: NETCD_SEED={number} dotnet test tests/Netcd.Client.Tests --filter {test}\n{simulation}", failure);
            }
        }

        Assert.True(replayed is not null || losses > 0, "No turn was ever lost: these runs try too little.");
    }

    /// <summary>Runs one random fault sequence. Returns how often ownership was lost.</summary>
    private static int Simulate(Random random, ClientSimulation simulation, FakeStore store,
        Func<NetcdClient, TimeSpan, CancellationToken, Task<Ownership>> acquire)
    {
        using var cancellation = new CancellationTokenSource();
        LockContender[] contenders =
            [.. Enumerable.Range(0, 3).Select(number => new LockContender($"{number}", simulation, store, random))];
        var highest = 0UL;
        simulation.Check = () =>
        {
            var owners = contenders.Select(contender => contender.Last).Where(ownership => ownership?.IsHeld() == true).ToArray();
            Assert.True(owners.Length <= 1, "Two processes have their turn.");
            if (owners is [{ Token: var token }])
            {
                Assert.True(token >= highest, "A later turn has a smaller token.");
                highest = token;
            }
        };

        Array.ForEach(contenders, contender => contender.Start(acquire, cancellation.Token));
        for (var step = random.Next(MaxSteps); step > 0; step--)
        {
            contenders[random.Next(contenders.Length)].InjectFault(random);
            simulation.Advance(TimeSpan.FromMilliseconds(random.Next(2_000)));
        }

        Array.ForEach(contenders, contender => contender.Recover());
        simulation.Advance(TimeSpan.FromMinutes(1)); // Let pending requests time out and old keys expire.
        var before = contenders.Sum(contender => contender.AcquiredCount);
        simulation.Advance(TimeSpan.FromMinutes(1));
        Assert.True(contenders.Sum(contender => contender.AcquiredCount) > before, "Nobody has a turn after everything is mended.");
        cancellation.Cancel();
        simulation.Advance(TimeSpan.FromMinutes(1));
        Assert.All(contenders, contender => Assert.True(contender.HasStopped, "A contender does not end when it is cancelled."));
        Array.ForEach(contenders, contender => contender.Dispose());
        return contenders.Sum(contender => contender.LostCount);
    }
}
