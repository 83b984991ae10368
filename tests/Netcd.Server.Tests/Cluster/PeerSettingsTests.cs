using System.Collections.Immutable;
using System.Text.Json;
using Netcd.Mvcc;
using Netcd.Server.Options;
using Netcd.TestKit.Logging;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Tests members whose peers report other settings.</summary>
public sealed class PeerSettingsTests : IDisposable
{
    private const string Limits = SharedSettings.LimitsFile;

    private readonly RecordingLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_leader_runs_the_corruption_checks_that_only_its_peers_have()
    {
        await using var cluster = await StartAsync(("corrupt-check-time", "1s"), ("compact-hash-check-time", "1s"));

        await cluster.TickUntilAsync(
            () => _log.Has("finished peer corruption check") && _log.Has("finished compaction hash check"), "both checks");
    }

    [Theory]
    [InlineData(Limits, "rules 1", 0)]
    [InlineData("compact-hash-check-time", "1h", 1)]
    public async Task A_compaction_is_hashed_only_if_a_member_compares_such_hashes(string flag, string value, int hashes)
    {
        await using var cluster = await StartAsync((flag, value));
        var leader = await cluster.LeaderAsync();
        await V3ReplicationTests.PutAsync(cluster, leader, "k", "v");
        byte[] compaction = [0x08, 2];

        await cluster.TickUntilDoneAsync(
            leader.Proposals.ProposeRequestAsync(EntryKind.Compaction, compaction, int.MaxValue, CancellationToken.None).AsTask());

        Assert.Equal((2, hashes), (leader.V3.Store.CompactedRevision, ((MvccStore)leader.V3.Store).CompactionHashes.Count));
    }

    [Fact]
    public async Task A_leader_checkpoints_leases_if_a_peer_would()
    {
        await using var cluster = await StartAsync(("experimental-enable-lease-checkpoint", "true"));
        var leader = await cluster.LeaderAsync();
        byte[] grant = [0x08, 0x90, 0x1c, 0x10, 7]; // A TTL of 3600 s, and the ID 7.
        await cluster.TickUntilDoneAsync(
            leader.Proposals.ProposeRequestAsync(EntryKind.LeaseGrant, grant, int.MaxValue, CancellationToken.None).AsTask());

        cluster.Clock.Jump(TimeSpan.FromMinutes(5));

        await cluster.TickUntilAsync(
            () => leader.V3.Store.Leases.TryFind(7, out var lease) && lease.RemainingTtlSeconds > 0, "a checkpoint");
    }

    [Fact]
    public async Task A_reloaded_file_is_compared_again()
    {
        await using var cluster = await StartAsync((Limits, "rules 1"));
        var (a, b) = (cluster["a"], cluster["b"]);
        Assert.Empty(a.DifferentSettings);

        b.ChangeSetting(Limits, "rules 2");
        cluster.Network.StatusAt[RunningCluster.UrlOf("b")] = StatusOf(b.Settings.Values);
        await PollPeersAsync(cluster, () => _log.Count($"--{Limits} is") == 2 && a.DifferentSettings.Any());
        Assert.Equal([(b.Id, Limits)], a.DifferentSettings);
        Assert.Equal([(a.Id, Limits)], b.DifferentSettings);

        a.ChangeSetting(Limits, "rules 2");
        cluster.Network.StatusAt[RunningCluster.UrlOf("a")] = StatusOf(a.Settings.Values);
        await PollPeersAsync(cluster, () => !a.DifferentSettings.Concat(b.DifferentSettings).Any());
        Assert.Equal(2, _log.Count($"--{Limits} is"));
    }

    [Theory]
    [InlineData("12", 10, 12)]
    [InlineData("4", 10, 10)]
    [InlineData("31", 10, 14)] // A login would take days.
    [InlineData("4", 16, 16)]
    [InlineData("many", 10, 10)]
    public void The_highest_cost_of_a_hash_holds_within_a_limit(string reported, int own, int expected) => Assert.Equal(
        expected,
        new SaferSettings([new(ImmutableSortedDictionary<string, string>.Empty.Add(SharedSettings.BcryptCost, reported))])
            .RaiseBcryptCost(own));

    private static Task PollPeersAsync(RunningCluster cluster, Func<bool> isDone) => cluster.TickUntilAsync(isDone, "the next comparison");

    private static byte[] StatusOf(IReadOnlyDictionary<string, string> settings) =>
        JsonSerializer.SerializeToUtf8Bytes(new { v3Revision = 1, historyId = "0-0", settings });

    /// <summary>Starts two members with the default settings and a limits file. Each reports other values to its peer.</summary>
    private async Task<RunningCluster> StartAsync(params (string Flag, string Value)[] reported)
    {
        var cluster = RunningCluster.Create(static options => options with
        {
            ServesV3 = true,
            InitialCluster = [RunningCluster.InitialMemberOf("a"), RunningCluster.InitialMemberOf("b")],
            HostSettings = options.HostSettings.SetItem(Limits, "rules 1"),
        });
        cluster.Loggers = _log;
        cluster.Network.Status = StatusOf(reported.ToDictionary());
        await cluster.RestartAsync("a");
        await cluster.RestartAsync("b");
        await cluster.PublishedAsync();
        return cluster;
    }
}
