using Netcd.Agent;
using Netcd.Server.Backup.Archive;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Backup.Agent;

/// <summary>Two agents, random writes and random faults. <c>NETCD_LONG=1</c> tries many more seeds.</summary>
public sealed class AgentFaultTests
{
    private const int Rounds = 40;

    private static readonly int[] SeedsThatFoundBugs = [226, 398, 497];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, LongRun.Choose(inCi: 12, inLongRun: 600)).Union(SeedsThatFoundBugs)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Every_point_is_a_state_that_etcd_had_and_each_gap_and_timeline_has_a_cause(int seed)
    {
        using var world = new AgentWorld((ulong)seed) { LosesResponses = true };
        var (etcd, random) = (world.Etcd, world.Random);
        world.Options = world.Options with
        {
            SnapshotInterval = TimeSpan.FromMinutes(2),
            VerificationInterval = TimeSpan.FromMinutes(3),
            Archive = world.Options.Archive with { SegmentsPerBase = 10 },
        };
        var (compacts, restores) = (seed % 3 > 0, seed % 3 > 1);
        AgentProcess[] agents = [world.Start("0"), world.Start("1")];
        await world.CatchUpAsync(agents);
        var isWriting = true;
        var restoredAt = DateTimeOffset.MinValue;
        world.OnStep = () =>
        {
            if (isWriting && random.OneIn(8))
            {
                Write(etcd, random);
            }

            var lastConfirmed = world.Clock.GetUtcNow() - AgentProgress.CurrentFor;
            Assert.All(
                agents.Select(static agent => agent.Status).Where(status => status.Problem is null && restoredAt < lastConfirmed),
                status => Assert.True(status.Revision >= etcd.History.RevisionAt(lastConfirmed), "A stale backup is called current."));
        };

        for (var round = 0; round < Rounds; round++)
        {
            await InjectAsync(random.Below(agents.Length));
            await world.PassAsync(random.Below(200) / 10.0);
        }

        isWriting = false;
        Heal();
        await world.CatchUpAsync(agents);
        await world.PassAsync(seconds: 40);
        Assert.Single(agents, static agent => agent.Status.Archive.IsWriter);
        await world.CatchUpAsync(agents);
        await agents[0].StopAsync(kills: true);
        await agents[1].StopAsync(kills: true);

        var chains = world.AssertExact();
        Assert.True(chains.Length <= etcd.Histories.Count, $"A timeline has no cause.\n{world.Log.All}");
        Assert.True(compacts || chains is [1], $"A gap has no cause.\n{world.Log.All}");
        Assert.False(world.Log.Has("Exception") || world.Log.Has("The restore differs"), world.Log.All);

        // With one endpoint, a restore that the Raft log does not reveal looks like a damaged member.
        Assert.InRange(world.Log.Count("the backup differs"), 0, world.Log.Count("was restored or replaced"));
        AssertTimes(world);

        async Task InjectAsync(int target)
        {
            switch (random.Below(12))
            {
                case 0 or 1:
                    await agents[target].StopAsync(kills: random.OneIn(2));
                    await world.PassAsync(random.Below(30));
                    agents[target] = world.Start(random.OneIn(3) ? $"{target}-{random.Next()}" : $"{target}");
                    break;
                case 2:
                    agents[target].IsFrozen = true;
                    break;
                case 3:
                    agents[target].IsCutOff = true;
                    break;
                case 4:
                    agents[target].FreeDiskBytes = 1 << 20;
                    break;
                case 5:
                    world.IsBucketDown = true;
                    break;
                case 6:
                    etcd.Term++;
                    etcd.BreakConnections();
                    break;
                case 7 when compacts:
                    await world.PassAsync(seconds: 0.2); // At once, it could take a deletion from a live watch.
                    etcd.Compact(etcd.History.Revision - 1 - random.Below(3));
                    break;
                case 8 when restores && random.OneIn(2):
                    etcd.Restore(Math.Max(1, etcd.History.Revision - random.Below(30)));
                    restoredAt = world.Clock.GetUtcNow();
                    Enumerable.Range(0, random.Below(60)).ToList().ForEach(_ => Write(etcd, random));
                    break;
                default:
                    Heal();
                    break;
            }
        }

        void Heal()
        {
            world.IsBucketDown = false;
            foreach (var agent in agents)
            {
                agent.IsCutOff = false;
                agent.FreeDiskBytes = 1L << 40;
                agent.IsFrozen = false;
            }
        }
    }

    private static void Write(FakeEtcd etcd, SeededRandom random)
    {
        switch (random.Below(10))
        {
            case 0 when (1 + random.Below(5)) is var lease && !etcd.Leases.ContainsKey(lease):
                etcd.Grant(lease, ttlSeconds: 10 + random.Below(100));
                break;
            case 1 when etcd.Leases.Count > 0:
                etcd.Revoke(random.Pick([.. etcd.Leases.Keys]));
                break;
            case 2:
                var prefix = $"/{random.Below(3)}/";
                etcd.Delete(key => key.Key.StartsWith(prefix, StringComparison.Ordinal));
                break;
            default:
                etcd.Write([.. Enumerable.Range(0, 1 + random.Below(3)).Select(_ => (
                    $"/{random.Below(3)}/{random.Below(6)}",
                    random.OneIn(5) ? null : $"{random.Next()}{new string('x', random.Below(2) * 100)}",
                    random.Pick([0, .. etcd.Leases.Keys])))]);
                break;
        }
    }

    /// <summary>A restore to a time is refused, or right within the two seconds that the manual allows.</summary>
    private static void AssertTimes(AgentWorld world)
    {
        var timeline = world.ReadTimelines()[^1];
        var (first, last) = (timeline[0].First.Time, timeline[^1].Last.Time);
        for (var i = 0; i < 10 && world.Etcd.Histories.Count == 1; i++)
        {
            var time = first + ((last - first) * (world.Random.Below(1000) / 1000.0));
            try
            {
                Assert.InRange(
                    world.Restore(new PointInTime { Time = time }, static store => store.CurrentRevision),
                    world.Etcd.History.RevisionAt(time.AddSeconds(-2)), world.Etcd.History.RevisionAt(time.AddSeconds(2)));
            }
            catch (ArchiveException refusal)
            {
                Assert.Matches("cannot tell|has a gap", refusal.Message);
            }
        }
    }
}
