using System.Collections.Concurrent;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Store.V2;
using Netcd.TestKit.HandOver;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Network;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Clusters of version 3.6 and 3.7. A netcd that responds as an etcd stands in for one, and what it is sent is checked.</summary>
public sealed class NewerVersionTests : IAsyncLifetime
{
    private const int TicksUntilProbed = 105;

    private readonly RecordingLog _log = new();
    private readonly ConcurrentDictionary<string, string> _etcds = new(); // The releases, by peer URL.
    private RunningCluster _cluster = null!; // Each test bootstraps it.

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _log.Dispose();
    }

    [Fact]
    public async Task A_netcd_follows_an_upgrade_once_all_etcds_have_it()
    {
        await BootstrapAsync("3.6");
        await ReturnAsync("a", etcd: null);
        await ReturnAsync("c", "3.6.14");
        await ReturnAsync("b", "3.7.1");
        Assert.Same(ReportedVersion.Etcd36, _cluster["a"].Version);

        await ReturnAsync("c", "3.7.1");
        await LeadAsync("a");

        await _cluster.TickUntilAsync(() => _cluster.Members.All(static member => member.Cluster.Version == "3.7.0"), "version 3.7");
        await VerifyFilesAsync(minor: 7);
    }

    [Fact]
    public async Task Raising_a_cluster_of_3_4_leaves_no_v2_put_to_replay()
    {
        await BootstrapAsync("3.4");

        foreach (var name in (string[])["a", "b", "c"])
        {
            Assert.Equal("3.4.0", _cluster[name].Cluster.Version);
            await _cluster.StopAsync(name);
            await _cluster.StartAsync(name, static options => options with { RequestedVersion = new Version(3, 7) });
        }

        await _cluster.TickUntilAsync(() => _cluster.Members.All(static member => member.StorageVersion?.Minor == 7), "storage 3.7");
        await VerifyFilesAsync(minor: 7);
    }

    [Fact]
    public async Task A_netcd_that_is_down_stops_no_v2_write_and_gets_the_same_index()
    {
        await BootstrapAsync("3.7");
        await _cluster.StopAsync("c");
        await ReturnAsync("a", etcd: null);

        await _cluster.PutAsync(_cluster["a"], "/k", "v");
        var late = await _cluster.RestartAsync("c");

        await _cluster.TickUntilAsync(() => RunningCluster.Read(late, "/k") == "v", "the key");
        Assert.True(late.IsWayBackClosed);
        Assert.Equal(_cluster["a"].V2Store.CurrentIndex, late.V2Store.CurrentIndex);
    }

    [Fact]
    public async Task A_v2_write_waits_for_an_etcd_that_is_down_and_was_not_seen()
    {
        await BootstrapAsync("3.7");
        await ReturnAsync("c", "3.7.1");
        var down = _cluster["c"].Id;
        await _cluster.StopAsync("c");
        await ReturnAsync("a", etcd: null);

        var refused = Assert.IsType<ProposalResult.Failed>(await _cluster.DoAsync(_cluster["a"], RunningMember.Put("/k", "v")));
        Assert.Contains($"member {down} at http://c:2380 has not responded yet", refused.Cause, StringComparison.Ordinal);
        Assert.False(_cluster["a"].IsWayBackClosed);

        _etcds.Clear();
        await _cluster.RestartAsync("c");
        await _cluster.PutAsync(_cluster["a"], "/k", "v");

        // Once rollback to etcd is blocked, it stops nothing.
        await _cluster.StopAsync("c");
        await ReturnAsync("a", etcd: null);
        await _cluster.PutAsync(_cluster["a"], "/k", "w");
    }

    [Fact]
    public async Task After_a_downgrade_the_first_v2_write_needs_netcds_only()
    {
        await BootstrapAsync("3.6");
        await _cluster.TickUntilDoneAsync(_cluster["a"].Proposals
            .ProposeAsync(new ClusterCommand.SetDowngrade(DowngradeJob.To(new Version(3, 5))), asV2Put: false, CancellationToken.None)
            .AsTask());
        await _cluster.TickUntilAsync(() => _cluster.Members.All(static member => member.Cluster.Version == "3.5.0"), "version 3.5");
        await ReturnAsync("c", "3.5.30");

        var refused = Assert.IsType<ProposalResult.Failed>(await _cluster.DoAsync(_cluster["a"], RunningMember.Put("/k", "v")));

        Assert.Contains("may have different v2 indexes", refused.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_v2_write_closes_the_way_back_and_deleting_the_data_opens_it()
    {
        await BootstrapAsync("3.7");
        await ReturnAsync("a", etcd: null);

        await _cluster.PutAsync(_cluster["b"], "/k", "v");
        await _cluster.TickAsync(count: 120);
        Assert.All(_cluster.Members, static member => Assert.True(member.IsWayBackClosed));
        Assert.True(_log.Has("the way back to etcd is closed"));

        await _cluster.DoAsync(_cluster["b"], new V2Command { Method = V2Method.Delete, Path = KeyPath.Parse("/1/k") });
        await _cluster.TickAsync(count: 50);
        Assert.True(_cluster["a"].IsWayBackClosed);
        await _cluster.TickUntilAsync(() => _log.Has("the way back to etcd is open again"), "the way back");

        await VerifyFilesAsync(minor: 7);
    }

    [Fact]
    public async Task The_first_v2_write_renumbers_the_store()
    {
        await BootstrapAsync("3.6");
        var before = _cluster["a"].V2Store.CurrentIndex;

        var written = await _cluster.PutAsync(_cluster["a"], "/k", "v");

        Assert.True(written.Index > before + 2);
        await _cluster.TickUntilAsync(() => _cluster.Members.All(member => member.V2Store.CurrentIndex == written.Index), "equal indexes");
    }

    [Fact]
    public async Task An_etcd_gets_nothing_while_there_is_v2_data()
    {
        await BootstrapAsync("3.6");
        await ReturnAsync("a", etcd: null);
        await LeadAsync("a");
        await _cluster.StopAsync("c");
        await _cluster.PutAsync(_cluster["a"], "/k", "v");

        await ReturnAsync("c", "3.7.1", publishes: false);
        await _cluster.TickAsync(count: 30);

        Assert.Null(RunningCluster.Read(_cluster["c"], "k"));
        Assert.True(_log.Has("gets no entries and no snapshot: it is etcd 3.7.1"));
        Assert.Same(ReportedVersion.Etcd36, _cluster["a"].Version); // It is no upgrade to follow.
        await V3ReplicationTests.PutAsync(_cluster, _cluster["a"], "k", "v");

        Assert.True(_log.Has("Remove it, or replace it by a netcd with --rejoin"));
        await _cluster.StopAsync("c");
        _etcds.Clear();
        var netcd = await Rejoin.RunAsync(_cluster, "c");
        Assert.Equal(("v", "v"), (RunningCluster.Read(netcd, "/k"), V3ReplicationTests.Read(netcd, "k")));
    }

    [Fact]
    public async Task An_etcd_3_7_gets_a_snapshot_instead_of_a_v2_put()
    {
        await BootstrapAsync("3.4");
        await _cluster.StopAsync("c");
        await ReturnAsync("b", etcd: null); // Publishes itself by a put.
        await LeadAsync("a");
        var sent = new ConcurrentBag<Entry>();
        _cluster.Network.Transform = message =>
        {
            foreach (var entry in message.From == _cluster["a"].Id && message.To != _cluster["b"].Id ? message.Entries : [])
            {
                sent.Add(entry);
            }

            return message;
        };

        await ReturnAsync("c", "3.7.1", publishes: false);
        await _cluster.TickUntilAsync(() => _cluster.Network.SnapshotCount > 0, "a snapshot");

        _cluster.Network.Transform = static message => message;
        Assert.DoesNotContain(sent, static entry => EntryEnvelope.Decode(entry.Data).Kind == EntryKind.V2);
    }

    [Fact]
    public async Task A_snapshot_without_v2_data_takes_the_members_from_db()
    {
        await BootstrapAsync("3.7");
        await ReturnAsync("a", etcd: null, adapt: static options => options with
        {
            SnapshotCount = 5,
            SnapshotCatchUpEntries = 1,
            AddsStandbyLearners = true,
        });
        await LeadAsync("a");
        var removed = Assert.IsType<MembershipResult.Done>(await AddLearnerAsync("x")).Member.Id;
        await _cluster.TickUntilDoneAsync(_cluster["a"].Changes.RemoveAsync(removed, isForced: true, CancellationToken.None).AsTask());
        await _cluster.StopAsync("c");
        Assert.IsType<MembershipResult.Done>(await AddLearnerAsync("y"));
        for (var number = 0; number < 20; number++)
        {
            await V3ReplicationTests.PutAsync(_cluster, _cluster["a"], "k", $"{number}");
            await _cluster.SnapshotsSavedAsync(_cluster["a"]);
        }

        _cluster.Network.OmitsV2Data = true;
        for (var start = 0; start < 2; start++)
        {
            var member = await _cluster.RestartAsync("c");
            await _cluster.TickUntilAsync(() => V3ReplicationTests.Read(member, "k") == "19", "the key");
            await _cluster.TickUntilAsync(() => member.Published.IsCompletedSuccessfully, "c to publish itself");

            Assert.Equal(1, _cluster.Network.SnapshotCount);
            Assert.Equal(Describe(_cluster["a"].Cluster), Describe(member.Cluster));
            await _cluster.StopAsync("c");
        }

        await _cluster.RestartAsync("c");
        await VerifyFilesAsync(minor: 7);

        static string Describe(ClusterView view) => $"{view.Version} {string.Join(',', view.Removed)} "
            + string.Concat(view.Members.Values.Select(static member => Convert.ToHexString(MemberJson.WriteContext(member))));
    }

    [Fact]
    public async Task Further_learners_enter_with_their_flag_whatever_the_limit_of_the_other_netcds()
    {
        await BootstrapAsync("3.7");
        await ReturnAsync("a", etcd: null, adapt: static options => options with { LearnersMax = 2, AddsStandbyLearners = true });
        Assert.IsType<MembershipResult.Done>(await AddLearnerAsync("x"));
        var before = _cluster["a"].Progress.AppliedIndex;

        Assert.IsType<MembershipResult.Done>(await AddLearnerAsync("y"));
        await _cluster.TickAsync(count: 30);

        Assert.Equal(before + 1, _cluster["a"].Progress.AppliedIndex); // No update sets a flag.
        Assert.All(_cluster.Members, static member => Assert.Equal(2, member.Cluster.LearnerCount));
        await V3ReplicationTests.PutAsync(_cluster, _cluster["a"], "k", "v"); // The first, although they have never responded.
        await VerifyFilesAsync(minor: 7, learnersMax: 2);
    }

    [Theory]
    [InlineData("3.6.4")]
    [InlineData(null)] // An etcd that takes over later would not start with two learners.
    public async Task A_standby_leaves_no_room_so_a_new_member_votes_at_once(string? etcd)
    {
        await BootstrapAsync("3.6");
        await ReturnAsync(
            "a", etcd: null, adapt: static options => options with { AddsStandbyLearners = true, StrictReconfigCheck = false });
        await ReturnAsync("c", etcd);
        Assert.IsType<MembershipResult.Done>(await AddLearnerAsync("x"));

        var added = await _cluster.TickUntilDoneAsync(
            _cluster["a"].Changes.AddAsync([RunningCluster.UrlOf("y")], isForced: false, CancellationToken.None).AsTask());

        Assert.False(Assert.IsType<MembershipResult.Done>(added).Member.IsLearner);
    }

    private async Task BootstrapAsync(string version)
    {
        _cluster = await RunningCluster.BootstrapAsync(
            options => _cluster is not null ? options : options with { RequestedVersion = Version.Parse(version) },
            "a", "b", "c");
        (_cluster.Loggers, _cluster.Network.Status, _cluster.Network.IsEtcd) = (_log, MemoryNetwork.NetcdStatus, _etcds.ContainsKey);
        await _cluster.TickAsync(TicksUntilProbed);
        await _cluster.TickUntilAsync(() => _cluster.Members.All(member => member.Cluster.Version == $"{version}.0"), "the version");
    }

    /// <summary>Restarts a member without <c>--dialect</c>, as a netcd or as this release of etcd.</summary>
    private async Task ReturnAsync(string name, string? etcd, bool publishes = true, Func<MemberOptions, MemberOptions>? adapt = null)
    {
        var url = RunningCluster.UrlOf(name);
        if (_cluster.Members.Any(member => member.Cluster.Members[member.Id].Name == name))
        {
            await _cluster.StopAsync(name);
        }

        await _cluster.TickAsync(count: 2);
        if (etcd is not null)
        {
            _etcds[url] = etcd;
        }

        var member = await _cluster.StartAsync(name, options => (adapt?.Invoke(options) ?? options) with { RequestedVersion = null });
        if (etcd is not null)
        {
            _cluster.Network.SetResponses(url, () => InquiryResponses.MembersOf(member), () => new(etcd, member.Cluster.Version!));
        }

        await _cluster.TickAsync(count: 2);
        await _cluster.TickUntilAsync(() => !publishes || member.Published.IsCompletedSuccessfully, $"{name} to publish itself");
    }

    private async Task LeadAsync(string name)
    {
        if (await _cluster.LeaderAsync() is var leader && leader != _cluster[name])
        {
            Assert.True(await _cluster.TickUntilDoneAsync(leader.TransferLeadershipAsync(_cluster[name].Id)));
        }
    }

    private Task<MembershipResult> AddLearnerAsync(string name) =>
        _cluster.TickUntilDoneAsync(_cluster["a"].Changes.AddLearnerAsync([RunningCluster.UrlOf(name)], CancellationToken.None).AsTask());

    private async Task VerifyFilesAsync(int minor, int learnersMax = 1)
    {
        await _cluster.TickUntilAsync(() => _cluster.Members.All(static member => !member.IsSavingSnapshot), "the snapshots");
        await _cluster.SettleAsync();
        foreach (var name in (string[])["a", "b", "c"])
        {
            await _cluster.StopAsync(name);
            new HandOverChecker(minor) { IgnoresHistory = true, LearnersMax = learnersMax }.Verify(_cluster.DiskOf(name), "/data");
        }
    }
}
