using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Server.Options;
using Netcd.Simulation.Running;
using Netcd.TestKit.Files;

namespace Netcd.Simulation;

/// <summary>A follower of a busy cluster is away for some seconds. No other fault is injected, and all invariants are checked.</summary>
[Trait("Tier", "Integration")]
public sealed class FollowerCatchUpTests(ITestOutputHelper output)
{
    private const int Clusters = 2;
    private const string Wal = "/data/member/wal";

    private static readonly TimeSpan LeavesAt = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan ReturnsAt = TimeSpan.FromSeconds(9);
    private static readonly TimeSpan Until = TimeSpan.FromSeconds(14);

    [Fact]
    public void One_snapshot_is_enough_for_a_follower_with_a_slow_disk() => Run(
        static options => options with { SnapshotCount = 2 }, // So the log is compacted during the transfer.
        static (_, follower) => follower.DiskSettings.SlowDown(TimeSpan.FromMilliseconds(200)),
        static (simulation, follower) =>
        {
            Assert.Equal(1, simulation.Network.Counters.Snapshots);
            follower.DiskSettings.Recover();
        });

    [Fact]
    public void A_member_serves_at_once_from_a_snapshot_that_has_its_own_publication() => Run(
        static options => options,
        static (simulation, _) =>
        {
            simulation.Network.BrokenSnapshotsPercent = 100;
            simulation.Timeline.At(ReturnsAt + TimeSpan.FromSeconds(1.5), () => simulation.Network.BrokenSnapshotsPercent = 0);
        },
        static (simulation, follower) =>
        {
            Assert.NotEqual(0, simulation.Network.Counters.BrokenSnapshots);
            Assert.True(follower.Member!.Published.IsCompletedSuccessfully);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_catches_up_from_segments_that_were_kept_for_it(bool changesLeader) => Run(
        static options => options with { CatchUpBytesMax = 10_000_000, WalsMax = 1, SegmentBytes = 2048 },
        (simulation, follower) => simulation.Timeline.At(ReturnsAt - TimeSpan.FromSeconds(1), () =>
        {
            var leader = simulation.FindLeader()!;
            var successor = changesLeader ? simulation.Hosts.Find(host => host != leader && host != follower)! : leader;
            if (changesLeader)
            {
                leader.Process!.Spawn(() => leader.Member!.TransferLeadershipAsync(successor.Id));
            }

            simulation.Timeline.At(ReturnsAt, () => Assert.Same(successor, simulation.FindLeader()));
        }),
        static (simulation, follower) =>
        {
            Assert.Equal((0, true), (simulation.Network.Counters.Snapshots, simulation.Network.Counters.AppendsFromWal > 0));
            Assert.True(follower.Member!.Published.IsCompletedSuccessfully);
            Assert.All(simulation.Hosts, static host => Assert.InRange(host.Files.List(Wal).Count, 1, 10));
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Members_that_have_restarted_serve_their_wal_unless_its_description_is_damaged(bool isDamaged) => Run(
        static options => options with { CatchUpBytesMax = 10_000_000, WalsMax = 1, SegmentBytes = 2048 },
        (simulation, follower) => simulation.Timeline.At(LeavesAt + TimeSpan.FromSeconds(2), () =>
        {
            foreach (var host in simulation.Hosts.Where(host => host != follower))
            {
                host.Stop(then: () =>
                {
                    if (isDamaged)
                    {
                        using var file = host.Files.Open("/data/member/catch-up", FileOpenMode.Edit);
                        file.Write(offset: 20, [1]);
                    }

                    simulation.Timeline.After(TimeSpan.Zero, host.Start);
                });
            }
        }),
        (simulation, follower) =>
        {
            Assert.Equal(isDamaged ? 1 : 0, simulation.Network.Counters.Snapshots);
            Assert.True(follower.Member!.Published.IsCompletedSuccessfully);
        });

    [Fact]
    public void A_follower_that_lacks_more_than_the_limit_gets_a_snapshot_and_no_segment_is_kept_for_it() => Run(
        static options => options with { CatchUpBytesMax = 4000, WalsMax = 1, SegmentBytes = 2048 },
        static (simulation, _) => simulation.Timeline.At(
            ReturnsAt, () => Assert.InRange(simulation.FindLeader()!.Files.List(Wal).Count, 1, 10)),
        static (simulation, _) => Assert.Equal(1, simulation.Network.Counters.Snapshots));

    [Fact]
    public void Damage_in_the_missed_entries_leads_to_a_snapshot() => Run(
        static options => options with { CatchUpBytesMax = 10_000_000, SegmentBytes = 1_000_000_000 },
        static (simulation, _) => simulation.Timeline.At(LeavesAt + TimeSpan.FromSeconds(1), () =>
        {
            var files = simulation.FindLeader()!.Files;
            var path = $"{Wal}/{files.List(Wal)[0]}";
            var content = files.ReadAll(path);
            var offset = content.AsSpan().LastIndexOfAnyExcept((byte)0);
            using var file = files.Open(path, FileOpenMode.Edit);
            file.Write(offset, [(byte)(content[offset] ^ 1)]);
        }),
        static (simulation, _) =>
        {
            Assert.Equal(1, simulation.Network.Counters.Snapshots);
            Assert.EndsWith(".wal", Assert.Single(simulation.FindLeader()!.Member!.Damage.List()).File, StringComparison.Ordinal);
        });

    private void Run(Func<MemberOptions, MemberOptions> adapt, Action<Simulation, Host> onLeft, Action<Simulation, Host> check)
    {
        var runs = Enumerable.Range(1, int.MaxValue)
            .Select(static seed => new SimulationOptions { Seed = (ulong)seed, Only = [], MayAvoidLeadership = false, Until = Until })
            .Select(static options => (options.Seed, Simulation: new Simulation(options with { MayHoldUpWrites = false })))
            .Where(static run => run.Simulation is { Hosts: [{ Options.Dialect: Dialect.Etcd34 }, _, _] })
            .Where(static run => run.Simulation.FaultsUntil == Until);
        foreach (var (seed, simulation) in runs.Take(Clusters))
        {
            output.WriteLine($"seed {seed}");
            simulation.Hosts.ForEach(host => host.Options = adapt(
                host.Options with { SnapshotCount = 20, SnapshotCatchUpEntries = 10, LogBytesMax = 1_000_000 }));
            simulation.Timeline.At(LeavesAt, () =>
            {
                var follower = simulation.Hosts.Find(host => host != simulation.FindLeader())!;
                follower.CutPower(CrashKind.LoseUnsynced);
                simulation.Network.Counters.Snapshots = 0;
                onLeft(simulation, follower);
                simulation.Timeline.At(ReturnsAt, follower.Start);
                simulation.Timeline.At(Until - TimeSpan.FromMilliseconds(1), () => check(simulation, follower));
            });
            simulation.Run();
        }
    }
}
