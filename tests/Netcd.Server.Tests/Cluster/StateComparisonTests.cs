using System.Text;
using Netcd.Mvcc;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Server.Compatibility.Peers;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Netcds compare themselves without a flag.</summary>
public sealed class StateComparisonTests : IAsyncLifetime
{
    private const int TicksPerRound = 210;

    private static readonly string[] Names = ["a", "b", "c"];

    private readonly RecordingLog _log = new();
    private RunningCluster _cluster = null!; // Bootstrapped before each test.

    public async ValueTask InitializeAsync()
    {
        _cluster = RunningCluster.Create(
            static options => options with { ServesV3 = true, InitialCluster = [.. Names.Select(RunningCluster.InitialMemberOf)] });
        _cluster.Loggers = _log;
        _cluster.Network.ReadStatus = ReadStatus;
        await Task.WhenAll(Names.Select(_cluster.RestartAsync));
        await _cluster.PublishedAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _log.Dispose();
    }

    [Fact]
    public async Task Other_roles_are_reported_without_an_alarm_until_they_are_the_same()
    {
        await _cluster.TickAsync(TicksPerRound);
        Assert.False(Differs("a", "c"));

        await ChangeRoleAsync(EntryKind.RoleAdd);

        Assert.Equal((false, true, true), (Differs("a", "b"), Differs("a", "c"), Differs("c", "b")));
        Assert.Matches(@"DATA INCONSISTENCY: the state of member \w+ \(c\) .* index \d+: digest of users and roles", _log.All);
        Assert.Empty(_cluster["a"].V3.Store.Alarms.List(AlarmKind.None));
        Assert.Empty(LockedOut());

        await ChangeRoleAsync(EntryKind.RoleDelete);

        Assert.False(Differs("a", "c"));
    }

    [Fact]
    public async Task A_member_that_lags_is_compared_at_an_earlier_index()
    {
        var leader = await _cluster.LeaderAsync();
        var followers = _cluster.Members.Where(member => member != leader).ToList();
        ((MvccStore)followers[0].V3.Store).Grant(1, 1000);
        await PutAsync("v", count: 32);
        _cluster.Network.ShouldDrop = message => message.To == followers[0].Id && message.Entries.Count > 0;
        await PutAsync("v", count: 1);

        await _cluster.TickAsync(TicksPerRound);

        Assert.Equal([true, false], followers.Select(follower => leader.V3.Corruption.Differs(follower.Id)));
        Assert.True(_log.Has("at index 32: number of leases 1 there, 0 here"), _log.All);
    }

    [Fact]
    public async Task Other_values_are_reported_after_a_scrub()
    {
        await CorruptionCheckTests.DivergeAsync(_cluster, member => member == _cluster["c"] ? "damaged" : "right");
        await PutAsync("v", count: 1);
        await _cluster.TickAsync(TicksPerRound);
        Assert.False(Differs("a", "c"));

        _cluster["a"].Scrubber.Request();
        await _cluster.TickAsync(TicksPerRound);

        Assert.Equal((false, true), (Differs("a", "b"), Differs("a", "c")));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(8, true)] // The revisions are equal again.
    public async Task A_majority_that_was_reset_to_old_disk_images_is_reported(int laterWrites, bool needsScrub)
    {
        await StopAllAsync();
        var images = Names[..2].ToDictionary(static name => name, name => _cluster.DiskOf(name).Crash(CrashKind.KillProcess, seed: 1));
        await StartAsync("a", "b");
        await PutAsync("lost", count: 8);
        await StartAsync("c");
        await StopAllAsync();

        foreach (var (name, image) in images)
        {
            _cluster.ReplaceDisk(name, image);
        }

        await StartAsync("a", "b"); // They elect a leader in the same term again.
        await PutAsync("new", laterWrites);
        await _cluster.RestartAsync("c");
        if (needsScrub)
        {
            _cluster["a"].Scrubber.Request();
        }

        await _cluster.TickAsync(TicksPerRound);

        Assert.Equal((false, true), (Differs("a", "b"), Differs("a", "c")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_with_other_values_than_a_quorum_locks_its_clients_out_also_after_a_restart_and_still_votes(bool leads)
    {
        var leader = await _cluster.LeaderAsync();
        var name = Names.First(name => (_cluster[name] == leader) == leads);
        await CorruptionCheckTests.DivergeAsync(_cluster, member => member == _cluster[name] ? "damaged" : "right");
        await PutAsync("v", count: 1);

        await ScrubAsync();

        Assert.Equal([name], LockedOut());
        Assert.NotEqual(_cluster[name], await _cluster.LeaderAsync());
        Assert.False(await _cluster[name].IsHealthyAsync(TimeSpan.FromSeconds(1), CancellationToken.None));

        await _cluster.StopAsync(name);
        await _cluster.RestartAsync(name);
        Assert.Equal([name], LockedOut());
        await _cluster.TickAsync(2 * TicksPerRound);
        Assert.Equal([name], LockedOut());
        Assert.Equal("damaged", V3ReplicationTests.Read(_cluster[name], "diverged"));

        await _cluster.StopAsync(Names.First(other => other != name));
        await _cluster.TickAsync(TicksPerRound);
        await PutAsync("needs its vote", count: 1);
    }

    [Fact]
    public async Task A_member_at_another_revision_than_a_quorum_locks_its_clients_out_until_it_is_alone()
    {
        CorruptionCheckTests.WriteAround(_cluster["c"], "extra");
        await PutAsync("v", count: 1);
        await _cluster.TickAsync(TicksPerRound);
        Assert.Equal(["c"], LockedOut());

        await StopAllAsync();
        await _cluster.StartAsync("c", static options => options with { ForceNewCluster = true });
        await _cluster.TickAsync(2);

        Assert.False(_cluster["c"].Lockout.IsActive);
    }

    [Fact]
    public async Task A_lockout_ends_when_a_compaction_has_removed_the_difference()
    {
        await CorruptionCheckTests.DivergeAsync(_cluster, member => member == _cluster["c"] ? "damaged" : "right");
        await PutAsync("v", count: 1);
        await ScrubAsync();
        Assert.Equal(["c"], LockedOut());

        await V3ReplicationTests.PutAsync(_cluster, await _cluster.LeaderAsync(), "diverged", "overwritten");
        await CorruptionCheckTests.CompactAsync(_cluster, await _cluster.LeaderAsync());
        await PutAsync("v", count: 1);
        await _cluster.TickAsync(TicksPerRound);
        Assert.Empty(LockedOut());

        await _cluster.StopAsync("c");
        Assert.False((await _cluster.RestartAsync("c")).Lockout.IsActive);
    }

    [Theory]
    [InlineData("a", "b", "c")]
    [InlineData("b", "c", "c")] // Their revisions differ.
    public async Task Members_with_three_different_states_all_keep_serving(params string[] written)
    {
        Array.ForEach(written, name => CorruptionCheckTests.WriteAround(_cluster[name], name));
        await PutAsync("v", count: 1);

        await ScrubAsync();

        Assert.Equal((true, true), (Differs("a", "b"), Differs("a", "c")));
        Assert.Empty(LockedOut());
    }

    private IEnumerable<string> LockedOut() => Names.Where(name => _cluster[name].Lockout.IsActive);

    private async Task ScrubAsync()
    {
        Array.ForEach(Names, name => _cluster[name].Scrubber.Request());
        await _cluster.TickAsync(TicksPerRound);
    }

    private bool? Differs(string name, string peer) => _cluster[name].V3.Corruption.Differs(_cluster[peer].Id);

    private byte[]? ReadStatus(string url) =>
        _cluster.Members.FirstOrDefault(member => RunningCluster.UrlOf(member.Statistics.Self.Name) == url) is { } asked
            ? Encoding.UTF8.GetBytes($$"""
                {"answeredBy":"{{asked.Id}}","v3Revision":1,"historyId":"0-0",
                "stateSamples":"{{StateSample.Format(asked.V3.Sampler.Read())}}"}
                """)
            : null;

    /// <summary>Bypasses the log, with another role at c, and waits for a round.</summary>
    private async Task ChangeRoleAsync(EntryKind kind)
    {
        foreach (var name in Names)
        {
            new MvccCommandApplier((MvccStore)_cluster[name].V3.Store, leaseTtlSecondsMin: 1)
                .Apply(new V3Command.AuthChange(new V3AuthChange(kind) { Role = name == "c" ? "other" : "right" }));
        }

        await PutAsync("v", count: 1);
        await _cluster.TickAsync(TicksPerRound);
    }

    private async Task PutAsync(string value, int count)
    {
        for (var i = 0; i < count; i++)
        {
            await V3ReplicationTests.PutAsync(_cluster, await _cluster.LeaderAsync(), "k", value);
        }
    }

    private async Task StartAsync(params string[] names)
    {
        await Task.WhenAll(names.Select(_cluster.RestartAsync));
        await _cluster.PublishedAsync();
    }

    /// <summary>The leader stops last, so that it hands over to nobody.</summary>
    private async Task StopAllAsync()
    {
        var leader = await _cluster.LeaderAsync();
        foreach (var name in Names.OrderBy(name => _cluster[name] == leader).ToList())
        {
            await _cluster.CrashAsync(name, CrashKind.KillProcess);
        }
    }
}
