using Netcd.Simulation.Checks;
using Netcd.TestKit;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Disasters;

/// <summary>Draws an operator's steps for three members under units that restart them.</summary>
public sealed class OperatorSequenceTests
{
    private const int StepCount = 14;

    private enum Step
    {
        Start,
        Stop,
        Wipe,
        Restore,
    }

    [Fact]
    public void No_member_ever_has_keys_of_two_histories() =>
        Assert.All(Seeds(), static seed => Assert.Null(FindMix(seed, forgetsIds: false)));

    [Fact]
    public void Without_history_IDs_the_search_finds_a_mix() =>
        Assert.Contains(Enumerable.Range(1, 500), static seed => FindMix((ulong)seed, forgetsIds: true) is not null);

    /// <summary>The opposite check: crashes around the first election must not give one history two IDs.</summary>
    [Fact]
    public void Members_of_one_history_always_come_together() => Assert.All(Seeds(), static seed =>
    {
        var random = new SimulationRandom(seed);
        var cluster = new DisasterCluster(voters: 3, [new(), new(), new()], bucket: null, hour: 1 + (int)(seed % 1000));
        var saved = random.Percent(50) ? ClusterPast.Of(voters: 3, members: 3, wasRestored: false).Stale[0] : null;
        cluster.Hosts.ForEach(host => host.TurnOff(saved is null ? null : SimulatedRestore.WithOldToken(saved, host.Options)));
        for (var round = 0; round < 4; round++)
        {
            cluster.Hosts.ForEach(static host => host.Start());
            cluster.Await("an election", () => cluster.FindLeader() is not null);
            var leader = cluster.FindLeader();
            cluster.Pass(seconds: random.Next() % 30 / 1000.0);
            cluster.Hosts.FindAll(host => host == leader || random.Percent(30)).ForEach(host => host.CutPower(CrashKind.LoseUnsynced));
            cluster.Pass(seconds: random.Next() % 4);
        }

        StartTests.Start(cluster, 0, 1, 2);
        cluster.Write("last");
        cluster.Await("one ID and the write at all members", () => cluster.Hosts.TrueForAll(host =>
            DisasterCluster.Has(host.Member, "last") && host.Member!.History.Own is { Value: not 0 } own
            && own == cluster.Hosts[0].Member!.History.Own));
    });

    private static IEnumerable<ulong> Seeds() =>
        Enumerable.Range(1, LongRun.Inputs(inFull: 200, inLongRun: 2000)).Select(static seed => (ulong)seed);

    /// <summary>Returns the steps after which a member has a key behind other keys than the leader had that wrote it, or null.</summary>
    private static string? FindMix(ulong seed, bool forgetsIds)
    {
        var past = ClusterPast.Of(voters: 3, members: 3, wasRestored: false);
        var random = new SimulationRandom(seed);
        var cluster = new DisasterCluster(voters: 3, past.Current, bucket: null, ClusterPast.HourAfter + (int)(seed % 1000));
        cluster.Hosts.ForEach(static host => host.IsSupervised = true);
        var keysAtWrite = new Dictionary<string, string[]>();
        var steps = new List<string>();
        while (steps.Count < StepCount)
        {
            var host = cluster.Hosts[(int)(random.Next() % 3)];
            var step = (Step)(random.Next() % 4);
            steps.Add($"{step} {host.Name}");
            host.TurnOff(step switch
            {
                Step.Wipe => new MemoryFileSystem(),
                Step.Restore => SimulatedRestore.WithOldToken(past.Stale[0], host.Options),
                _ => null,
            });
            if (forgetsIds)
            {
                HistoryTests.ForgetHistory(host.Files);
            }

            if (step != Step.Stop)
            {
                host.Start();
            }

            cluster.Pass(seconds: 6);
            WriteIfServed(cluster, keysAtWrite);
            if (HasMix(cluster, keysAtWrite))
            {
                return $"seed {seed}: {string.Join(", ", steps)}";
            }
        }

        return null;
    }

    internal static bool HasMix(DisasterCluster cluster, Dictionary<string, string[]> keysAtWrite) => cluster.Hosts.Exists(host =>
        host.ServingMember is { } member && DisasterCluster.KeysOf(member) is [.., var last] keys
        && keysAtWrite.TryGetValue(last, out var expected) && !keys.SequenceEqual(expected));

    internal static void WriteIfServed(DisasterCluster cluster, Dictionary<string, string[]> keysAtWrite)
    {
        try
        {
            for (var writes = 0; writes < 8 && cluster.FindLeader() is { HasPublished: true }; writes++)
            {
                var key = $"at {cluster.Timeline.Now}";
                cluster.Write(key);
                keysAtWrite[key] = DisasterCluster.KeysOf(cluster.Leader);
            }
        }
        catch (SimulationFailedException failure) when (failure.Rule == Rule.Recovery)
        {
            // The leader had lost its quorum.
        }
    }
}
