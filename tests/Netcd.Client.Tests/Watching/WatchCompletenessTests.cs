using Netcd.Client.Watching;
using Netcd.TestKit;
using Netcd.TestKit.Time;

namespace Netcd.Client.Tests.Watching;

/// <summary>
/// Tests that under any member or connection fault, a watch delivers each event exactly once and in order, or reports the gap.
/// </summary>
public sealed class WatchCompletenessTests
{
    private const string Watched = "/w";
    private const int MaxSteps = 120;

    [Fact]
    public void A_watch_misses_no_event_under_thousands_of_fault_sequences()
    {
        var first = Environment.GetEnvironmentVariable("NETCD_SEED") is { Length: > 0 } seed ? int.Parse(seed) : 1;
        var count = Environment.GetEnvironmentVariable("NETCD_SEED") is { Length: > 0 }
            ? 1
            : LongRun.Inputs(inFull: 3_000, inLongRun: 300_000);
        var resyncs = 0;
        SynchronizationContext.SetSynchronizationContext(null); // With a context, continuations would be posted instead of running inline.
        for (var number = first; number < first + count; number++)
        {
            try
            {
                resyncs += Simulate(new Random(number));
            }
            catch (Exception failure)
            {
                throw new InvalidOperationException(
                    $"Replay: NETCD_SEED={number} dotnet test tests/Netcd.Client.Tests --filter WatchCompletenessTests", failure);
            }
        }

        Assert.True(count == 1 || resyncs > 0, "No history was ever lost: these runs try too little.");
    }

    [Theory]
    [InlineData("is frozen", 0)]
    [InlineData("has lost the others", 0)]
    [InlineData("has lost the others", null)] // Without an index, the watch starts by reading the current state.
    public void A_watch_fails_over_from_a_frozen_or_partitioned_member(string fault, int? afterIndex)
    {
        SynchronizationContext.SetSynchronizationContext(null);
        var (clock, interval) = (new TestClock(DateTimeOffset.UnixEpoch), TimeSpan.FromMinutes(1));
        using var cluster = new FakeCluster();
        using var client = new NetcdClient(new NetcdClientOptions { Endpoints = FakeCluster.Endpoints, Wrap = _ => cluster, Time = clock });
        var received = new List<KeyChange>();
        using var cancellation = new CancellationTokenSource();
        if (afterIndex is null)
        {
            cluster.Isolate(member: 0);
        }

        var watching = WatchAsync(client, (ulong?)afterIndex, received, cancellation.Token);
        clock.Advance(interval); // An idle watch is not a failure.
        (fault == "is frozen" ? cluster.Freeze : (Action<int>)cluster.Isolate)(0);
        cluster.Write($"{Watched}/key", "x");
        cluster.Apply(member: 1, maxChanges: 1);
        cluster.Apply(member: 2, maxChanges: 1);
        clock.Advance(interval);

        Assert.Equal(1UL, received[^1].Index);
        cancellation.Cancel();
        Assert.True(watching.IsCompleted);
    }

    /// <summary>Runs one random fault sequence. Returns how often history was lost.</summary>
    private static int Simulate(Random random)
    {
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        using var cluster = new FakeCluster();
        using var client = new NetcdClient(new NetcdClientOptions
        {
            Endpoints = FakeCluster.Endpoints,
            Wrap = _ => cluster,
            Time = clock,
        });
        var received = new List<KeyChange>();
        using var cancellation = new CancellationTokenSource();
        var watching = WatchAsync(client, random.Next(2) == 0 ? 0 : null, received, cancellation.Token);

        for (var step = random.Next(MaxSteps); step > 0; step--)
        {
            Step(random, cluster, clock);
        }

        cluster.ResponsesToDrop = 0;
        cluster.Write($"{Watched}/last", "x");
        for (var attempt = 0; !received.Any(change => change.Index == (ulong)cluster.Log.Count); attempt++)
        {
            Assert.True(attempt < 100, $"The watch does not go on after everything is mended. {watching.Exception}");
            for (var member = 0; member < 3; member++)
            {
                cluster.Recover(member);
                cluster.Apply(member, int.MaxValue);
            }

            clock.Advance(TimeSpan.FromSeconds(10));
        }

        cancellation.Cancel();
        Assert.True(watching.IsCompleted, "The watch does not end when it is cancelled.");
        return Check(cluster, received);
    }

    private static void Step(Random random, FakeCluster cluster, TestClock clock)
    {
        var member = random.Next(3);
        switch (random.Next(12))
        {
            case < 5:
                var key = $"{(random.Next(4) == 0 ? "/other" : Watched)}/{random.Next(5)}";
                cluster.Write(key, random.Next(3) == 0 ? null : $"{cluster.Log.Count}");
                cluster.Apply(member, random.Next(4));
                break;
            case 5:
                cluster.Fail(member, cleanly: random.Next(2) == 0);
                break;
            case 6:
                cluster.Recover(member);
                break;
            case 7:
                cluster.ResponsesToDrop = random.Next(3);
                break;
            case 8:
                cluster.Apply(member, int.MaxValue);
                break;
            case 9:
                cluster.Freeze(member);
                break;
            case 10:
                cluster.Isolate(member);
                break;
            default:
                clock.Advance(TimeSpan.FromMilliseconds(random.Next(3_000)));
                break;
        }
    }

    private static async Task WatchAsync(
        NetcdClient client, ulong? afterIndex, List<KeyChange> received, CancellationToken cancellationToken)
    {
        try
        {
            var options = new WatchOptions { Recursive = true, AfterIndex = afterIndex };
            await foreach (var change in client.Keys.WatchAsync(Watched, options, cancellationToken))
            {
                received.Add(change);
            }
        }
        catch (OperationCanceledException)
        {
        }
    }

    private static int Check(FakeCluster cluster, List<KeyChange> received)
    {
        var next = 1; // The first index that has not been checked yet.
        var resyncs = 0;
        foreach (var change in received)
        {
            if (change is KeyResync resync)
            {
                resyncs += resync.IsHistoryLost ? 1 : 0;
                Assert.True((int)resync.Index >= next - 1, "A resync goes back.");
                Assert.Equal(
                    cluster.ContentAt((int)resync.Index)
                        .Where(pair => pair.Key.StartsWith($"{Watched}/", StringComparison.Ordinal)).OrderBy(pair => pair.Key),
                    (resync.Node?.Nodes ?? []).Select(node => KeyValuePair.Create(node.Key, node.Value!)).OrderBy(pair => pair.Key));
                next = (int)resync.Index + 1;
                continue;
            }

            var expected = next;
            while (!cluster.Log[expected - 1].Key.StartsWith($"{Watched}/", StringComparison.Ordinal))
            {
                expected++;
            }

            Assert.Equal((ulong)expected, change.Index);
            Assert.Equal(cluster.Log[expected - 1].Value, Assert.IsType<KeyChanged>(change).Event.Node.Value);
            next = expected + 1;
        }

        return resyncs;
    }
}
