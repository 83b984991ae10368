using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Tests.Cluster;
using Netcd.Store.V2;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Startup;

/// <summary>Follows the advice for directories that only a crash or a later etcd leaves.</summary>
public sealed class StartAdviceTests
{
    private static readonly DataDirectoryOptions Paths = new() { Path = "/data", Dialect = Dialect.Etcd34 };

    [Fact]
    public async Task A_directory_that_has_only_another_identity_is_deleted()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        await cluster.PutAsync(cluster["a"], "/k", "v");
        await cluster.TickUntilDoneAsync(cluster["a"].Changes.AddAsync([RunningCluster.UrlOf("b")], isForced: false, default).AsTask());
        using (var directory = DataDirectory.Open(cluster.PrepareDisk("b"), Paths, NullLogger.Instance))
        {
            directory.Create(new WalMetadata(new MemberId(1), new ClusterId(2)));
            directory.Wal.Save(new HardState { Term = 1 }, []);
        }

        var refusal = await Assert.ThrowsAsync<MemberStartException>(JoinAsync);

        Assert.Contains("Delete the directory, or start it", refusal.Message, StringComparison.Ordinal);
        cluster.PrepareDisk("b");
        var joined = await JoinAsync();
        await cluster.PublishedAsync();
        Assert.Equal("v", RunningCluster.Read(joined, "/k"));

        Task<Member> JoinAsync() => cluster.StartAsync("b", static options => options with
        {
            JoinsExisting = true,
            InitialCluster = [RunningCluster.InitialMemberOf("a"), RunningCluster.InitialMemberOf("b")],
        });
    }

    [Fact]
    public async Task An_entry_of_a_later_etcd_is_skipped_with_the_flag()
    {
        var disk = new MemoryFileSystem();
        var options = new MemberOptions { Name = "default", DataDirectory = "/data", ServesV3 = true };
        await using (var first = await RunningMember.StartAsync(disk, options))
        {
            await first.PutAsync("/k", "v");
        }

        using (var directory = DataDirectory.Open(disk, Paths, NullLogger.Instance))
        {
            var log = directory.Recover(static _ => false);
            var id = log.Entries[^1].Id with { Index = log.LastIndex + 1 };
            directory.Wal.Save(
                log.State with { Commit = id.Index },
                [log.Entries[^1] with { Id = id, Data = Convert.FromHexString("c2bb0100a206020801") }]);
        }

        var refusal = await Assert.ThrowsAsync<MemberStartException>(() => RunningMember.StartAsync(disk, options));

        Assert.Matches("netcd does not serve yet; .* start with --allow-v3-keys to skip it", refusal.Message);
        await using var skipping = await RunningMember.StartAsync(disk, options with { ServesV3 = false, AllowV3Keys = true });
        Assert.Equal("v", skipping.Read("/k"));
    }

    [Fact]
    public async Task A_member_whose_v2_index_is_ahead_of_the_snapshot_rejoins()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var ahead = cluster.Members.First(member => member != leader);
        cluster.Network.Isolate(ahead.Id);
        await cluster.SettleAsync();
        for (var count = 0; count < 50; count++)
        {
            ((V2Store)ahead.V2Store).Set(KeyPath.Parse("/1/own"), directory: false, [], Expiration.At(0), nowNs: 0);
            await V3ReplicationTests.PutAsync(cluster, leader, "k", $"{count}");
        }

        await cluster.SnapshotsSavedAsync(leader);

        // The transport logs the refusal, and the one in memory has no log.
        var isRefused = false;
        AppDomain.CurrentDomain.FirstChanceException += Observe;
        cluster.Network.Reconnect(ahead.Id);
        await cluster.TickUntilAsync(() => Volatile.Read(ref isRefused), "the refusal");
        AppDomain.CurrentDomain.FirstChanceException -= Observe;

        var name = ahead.Statistics.Self.Name;
        await cluster.StopAsync(name);
        Assert.Equal("49", V3ReplicationTests.Read(await Rejoin.RunAsync(cluster, name), "k"));

        void Observe(object? sender, FirstChanceExceptionEventArgs thrown)
        {
            if (thrown.Exception.Message.Contains("back up this member's, move its data directory away", StringComparison.Ordinal))
            {
                Volatile.Write(ref isRefused, value: true);
            }
        }
    }
}
