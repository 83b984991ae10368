using System.Text;
using Netcd.Raft.Messages;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.TestKit.Logging;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

/// <summary>A new cluster of three whose third member starts late. Its status makes it stand in for another program.</summary>
public sealed class LateMemberTests : IAsyncLifetime
{
    private const string Current = """{"v3Revision":1,"historyId":"0-0"}""";
    private const string SkippingV3 = """{"historyId":"0-0"}""";
    private const string Netcd050 = """{"v3Revision":1,"v3AuthEnabled":false,"wayBackClosed":false,"sendsRepairs":true}""";
    private const int TicksToCatchUp = 30;

    private readonly RecordingLog _log = new();
    private readonly RunningCluster _cluster;
    private Version? _dialect;

    public LateMemberTests()
    {
        _cluster = RunningCluster.Create(options => options with
        {
            ServesV3 = true,
            RequestedVersion = _dialect,
            SnapshotCount = 20,
            SnapshotCatchUpEntries = 10,
            InitialCluster = [.. ((string[])["a", "b", "c"]).Select(RunningCluster.InitialMemberOf)],
        });
        _cluster.Loggers = _log;
        _cluster.Network.Status = Encoding.ASCII.GetBytes(Current);
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _log.Dispose();
    }

    [Theory]
    [InlineData(Current)]
    [InlineData(null)] // It is connected, and never says what it is.
    public async Task Two_members_serve_keys_and_roles_and_the_third_gets_them(string? status)
    {
        await StartQuorumAsync();
        await PutAsync(count: 1);
        Assert.IsType<ProposalResult.V3Applied>(await AddRoleAsync());

        var late = await StartAsync("c", status);

        await _cluster.TickUntilAsync(() => late.V3.Store is { CurrentRevision: 2, Auth.Roles.Count: 1 }, "the key and the role");
    }

    [Fact]
    public async Task No_write_waits_for_a_probe_of_the_absent_member()
    {
        await StartQuorumAsync();
        var probes = 0;
        _cluster.Network.SetResponses(RunningCluster.UrlOf("c"), () => throw new InvalidOperationException(), () =>
        {
            Interlocked.Increment(ref probes);
            return new("unknown", "not_decided");
        });

        var put = ProposeAsync(EntryKind.Put, V3ReplicationTests.Put("k", "v"));

        Assert.Equal(0, probes);
        Assert.IsType<ProposalResult.V3Applied>(await _cluster.TickUntilDoneAsync(put));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(60)] // It needs a snapshot.
    public async Task A_netcd_that_is_too_old_exchanges_nothing_until_it_is_upgraded(int keys)
    {
        await StartQuorumAsync();
        await PutAsync(keys);
        var leader = await _cluster.LeaderAsync();
        var late = await StartAsync("c", Netcd050);
        await _cluster.TickAsync(count: 2);
        var sent = 0;
        _cluster.Network.ShouldDrop = message =>
        {
            Interlocked.Add(ref sent, message.To == late.Id ? 1 : 0);
            return false;
        };
        var term = leader.Progress.Term;

        _cluster.Network.Deliver(new Message { Type = MessageType.Heartbeat, From = late.Id, To = leader.Id, Term = term + 5 });
        await PutAsync(count: 1);
        await _cluster.TickAsync(TicksToCatchUp);

        Assert.Equal((0, term), (sent, leader.Progress.Term));
        Assert.True(late.V3.Store.CurrentRevision < keys + 2);
        Assert.Equal(2, _log.Count($"member {late.Id} runs netcd 0.5.0 or older; upgrade all members to 0.9.0 first")); // Once at each.
        Assert.True(leader.Guards.CountOf(Guard.MixedCluster) > 0);
        Assert.Equal(0, (await _cluster.TickUntilDoneAsync(leader.ReadStatusAsync())).MayLose);

        await _cluster.StopAsync("c");
        await _cluster.TickAsync(count: 2);
        var upgraded = await StartAsync("c", Current);
        await _cluster.TickUntilAsync(() => upgraded.V3.Store.CurrentRevision == keys + 2, "the keys");
    }

    [Fact]
    public async Task A_late_member_with_allow_v3_keys_gets_keys_but_no_role_until_it_starts_without()
    {
        await StartQuorumAsync();
        await PutAsync(count: 1);
        var late = await StartAsync("c", SkippingV3);
        await _cluster.TickUntilAsync(() => late.V3.Store.CurrentRevision == 2, "the key");
        await _cluster.StopAsync("c");
        await _cluster.StopAsync("a");
        await _cluster.StopAsync("b");
        await StartQuorumAsync();

        // The others keep no record of a member without v3 data.
        Assert.IsType<ProposalResult.V3Applied>(await AddRoleAsync());
        late = await StartAsync("c", SkippingV3);
        await _cluster.TickAsync(TicksToCatchUp);

        Assert.Empty(late.V3.Store.Auth.Roles);
        Assert.True(_log.Has($"member {late.Id} gets no further entries: the cluster has v3 users"));

        await _cluster.StopAsync("c");
        await _cluster.TickAsync(count: 2);
        var restarted = await StartAsync("c", Current);
        await _cluster.TickUntilAsync(() => restarted.V3.Store.Auth.Roles.Count == 1, "the role");
    }

    [Fact]
    public async Task Without_a_quorum_that_keeps_v3_data_the_first_write_is_refused()
    {
        await StartAsync("a", Current);

        var refused = await _cluster.TickUntilDoneAsync(ProposeAsync(EntryKind.Put, V3ReplicationTests.Put("k", "v")));

        Assert.Contains("has not responded yet", Assert.IsType<ProposalResult.Failed>(refused).Cause, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Members_without_v3_data_that_the_quorum_needs_get_every_entry()
    {
        await StartQuorumAsync();
        await PutAsync(count: 1);
        Assert.IsType<ProposalResult.V3Applied>(await AddRoleAsync());
        await _cluster.StopAsync("b");
        await _cluster.TickAsync(count: 2);
        await StartAsync("c", SkippingV3);
        await StartAsync("b", SkippingV3);
        var leader = _cluster["a"].Id;
        _cluster.Network.ShouldDrop = message => message.Type is MessageType.Vote or MessageType.PreVote && message.From != leader;
        await _cluster.LeaderAsync();

        await PutAsync(count: 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_members_of_version_3_7_serve_v2_and_only_a_netcd_gets_the_keys(bool isEtcd)
    {
        _dialect = new Version(3, 7);
        await StartQuorumAsync();
        await _cluster.PutAsync(_cluster["a"], "/k", "v");

        _cluster.Network.IsEtcd = url => isEtcd && url == RunningCluster.UrlOf("c");
        var late = await StartAsync("c", Current);
        await _cluster.TickAsync(TicksToCatchUp);

        Assert.Equal(isEtcd ? null : "v", RunningCluster.Read(late, "/k"));
    }

    private async Task StartQuorumAsync()
    {
        await StartAsync("a", Current);
        await StartAsync("b", Current);
        await _cluster.LeaderAsync();
        await _cluster.TickUntilAsync(() => _cluster.Members.All(static member => member.Published.IsCompleted), "both to serve");
    }

    private Task<Member> StartAsync(string name, string? status)
    {
        _cluster.Network.StatusAt[RunningCluster.UrlOf(name)] = status is null ? null : Encoding.ASCII.GetBytes(status);
        return _cluster.RestartAsync(name);
    }

    private async Task PutAsync(int count)
    {
        for (var i = 0; i < count; i++)
        {
            await V3ReplicationTests.PutAsync(_cluster, _cluster["a"], "k", "v");
        }
    }

    private Task<ProposalResult> AddRoleAsync() =>
        _cluster.TickUntilDoneAsync(ProposeAsync(EntryKind.RoleAdd, V3UserReplicationTests.Named("r")));

    private Task<ProposalResult> ProposeAsync(EntryKind kind, ReadOnlyMemory<byte> request) =>
        _cluster["a"].Proposals.ProposeRequestAsync(kind, request, int.MaxValue, CancellationToken.None).AsTask();
}
