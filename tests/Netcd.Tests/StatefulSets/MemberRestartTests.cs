using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Server.Startup;
using Netcd.Server.Startup.Pods;
using Netcd.Transport.Inquiry;

namespace Netcd.Tests.StatefulSets;

/// <summary>A pod with a member. <see cref="FakeStatefulSet"/> explains the letters; # in a URL is the ordinal.</summary>
public sealed class MemberRestartTests
{
    private const string Own = "http://s-#.d:2380";
    private const string Original = "http://s-#.original:2380";

    private readonly List<string> _effects = [];
    private Placement.Wait? _backupObjection;

    [Theory]
    [InlineData(Own)]
    [InlineData("http://S-#.D.:2380")]
    [InlineData("http://s-#:2380")] // The search domains complete it.
    public async Task A_member_of_this_pod_starts_without_asking_anybody(string urls)
    {
        var set = new FakeStatefulSet("?*?", _effects);

        Assert.IsType<Placement.Start>(await PlaceAsync(set, Stored(set, urls)));
        Assert.Equal(0, set.ProbeCount);
    }

    [Theory]
    [InlineData("v*?", true)]
    [InlineData("?*?", false)]
    public async Task An_interrupted_join_can_go_on(string pods, bool canJoin)
    {
        var set = new FakeStatefulSet(pods, _effects);

        var placement = await PlaceAsync(set, Stored(set, Own, members: 0));

        Assert.Equal(canJoin, Assert.IsType<Placement.Start>(placement).Joined is not null);
        Assert.Empty(_effects);
    }

    [Theory]
    [InlineData("m*m", Original)]
    [InlineData("x*?", Original)]
    [InlineData("m*m", "http://s-#.dd:2380")]
    [InlineData("m*m", "http://other-#.d:2380")]
    public async Task A_copy_waits_and_says_how_to_make_a_cluster_of_it(string pods, string urls)
    {
        var set = new FakeStatefulSet(pods, _effects);

        var wait = Assert.IsType<Placement.Wait>(await PlaceAsync(set, Stored(set, urls)));

        Assert.Contains($"belongs to the member at {urls.Replace('#', '1')}", wait.Reason, StringComparison.Ordinal);
        Assert.Contains("survivor=s-0", wait.Reason, StringComparison.Ordinal);
        Assert.Empty(_effects);
    }

    [Fact]
    public async Task A_member_starts_if_its_URL_is_another_name_of_this_pod()
    {
        var set = new FakeStatefulSet("?*?", _effects);
        set.Elsewhere["http://s-1.original:2380"] = new(set.Self, Volume: VolumeContent.Member);

        Assert.IsType<Placement.Start>(await PlaceAsync(set, Stored(set, Original)));
    }

    [Theory]
    [InlineData("v*?", new string[0])] // It was moved here while it was down.
    [InlineData("s*m", new[] { "join http://s-0.d:2379" })] // Pod 0 has made a cluster of its copy.
    public async Task A_member_of_another_pod_follows_a_running_sibling(string pods, string[] effects)
    {
        var set = new FakeStatefulSet(pods, _effects);

        Assert.IsType<Placement.Start>(await PlaceAsync(set, Stored(set, Original)));
        Assert.Equal(effects, _effects);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_sole_member_of_another_pod_starts_unless_its_original_runs(bool runs)
    {
        var set = new FakeStatefulSet("*", _effects);
        set.Elsewhere["http://s-0.original:2380"] = new(set.Self, runs ? new RemoteCluster(FakeStatefulSet.Cluster, []) : null);

        Assert.Equal(runs, await PlaceAsync(set, Stored(set, Original, members: 1)) is Placement.Wait);
    }

    [Fact]
    public async Task A_copy_becomes_a_cluster_as_the_survivor_once_its_backup_is_not_the_originals()
    {
        var set = new FakeStatefulSet("*mm", _effects);
        var survivor = set.Options with { ForceNewCluster = true };
        _backupObjection = new("the backup is in use");

        Assert.Equal(_backupObjection, await PlaceAsync(set, Stored(set, Original), survivor));
        _backupObjection = null;
        var start = Assert.IsType<Placement.Start>(await PlaceAsync(set, Stored(set, Original), survivor));

        Assert.Equal(Forcing.DespiteQuorum, start.Forcing);
    }

    [Theory]
    [InlineData("e*e", false, true)]
    [InlineData("l*?", false, true)] // A learner has no vote.
    [InlineData("l*l", false, false)] // It is the only voter.
    [InlineData("?*?", true, false)] // Others may have joined since.
    [InlineData("v*?", false, false)]
    public async Task A_survivor_forces_once_and_never_against_a_quorum(string pods, bool wasForced, bool forces)
    {
        var set = new FakeStatefulSet(pods, _effects);

        var placement = await PlaceAsync(set, Stored(set, Own) with { WasForced = wasForced }, set.Options with { ForceNewCluster = true });

        Assert.Equal(forces, Assert.IsType<Placement.Start>(placement).Forcing != Forcing.None);
    }

    [Fact]
    public async Task A_pod_that_has_lost_its_certificate_waits_unless_it_is_alone()
    {
        var set = new FakeStatefulSet("*??", _effects);

        var wait = Assert.IsType<Placement.Wait>(await PlaceAsync(set, Stored(set, "https://s-#.d:2380")));

        Assert.Contains("cannot turn TLS off", wait.Reason, StringComparison.Ordinal);
        Assert.IsType<Placement.Start>(await PlaceAsync(set, Stored(set, "https://s-#.d:2380", members: 1)));
    }

    private static StoredMembership Stored(FakeStatefulSet set, string urls, int members = 3) => new(
        new WalMetadata(new MemberId((ulong)set.Self.Ordinal + 1), FakeStatefulSet.Cluster),
        new ClusterView
        {
            Members = Enumerable.Range(0, members)
                .Select(ordinal => new MemberRecord
                {
                    Id = new MemberId((ulong)ordinal + 1),
                    PeerUrls = [urls.Replace('#', (char)('0' + ordinal))],
                })
                .ToImmutableSortedDictionary(member => member.Id, member => member),
        });

    private Task<Placement> PlaceAsync(FakeStatefulSet set, StoredMembership stored, MemberOptions? options = null) =>
        new MemberRestart(set.Self, options ?? set.Options, stored, set, NullLogger.Instance) { CheckBackup = () => _backupObjection }
            .TryPlaceAsync(round: 0, CancellationToken.None);
}
