using Netcd.Raft.Messages;
using Netcd.Server.Cluster;
using Netcd.TestKit.Logging;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Tests.Cluster;

/// <summary>A learner that gets no entries, or hears nothing at all, neither burdens the voters nor claims to be current.</summary>
public sealed class CutOffLearnerTests
{
    private const int TicksOfAMinute = 600;

    [Fact]
    public async Task It_has_no_leader_while_that_is_silent()
    {
        await using var cluster = await BootstrapAsync();
        var learner = await StartLearnerAsync(cluster);
        await cluster.PublishedAsync();
        await cluster.TickAsync(100);
        Assert.True(learner.HasLeader);

        cluster.Network.ShouldDrop = message => message.To == learner.Id;
        await cluster.TickAsync(60);

        Assert.Equal((false, true), (learner.HasLeader, cluster["a"].HasLeader));
        cluster.Network.ShouldDrop = static _ => false;
        await cluster.TickAsync(2);
        Assert.True(learner.HasLeader);
    }

    [Fact]
    public async Task It_proposes_its_name_only_to_a_leader_that_it_hears()
    {
        await using var cluster = await BootstrapAsync();
        var log = new RecordingLog();
        cluster.Loggers = log;
        cluster.Network.ShouldDrop = static message => message.Type == MessageType.Append;
        var learner = await StartLearnerAsync(cluster);
        await cluster.TickUntilAsync(() => learner.HasLeader, "it to hear the leader");
        await cluster.TickAsync(10);
        var proposals = 0;

        cluster.Network.ShouldDrop = message =>
        {
            if (message.Type == MessageType.Propose)
            {
                Interlocked.Increment(ref proposals);
            }

            return true;
        };
        await cluster.TickAsync(TicksOfAMinute);

        Assert.Equal(0, Volatile.Read(ref proposals));
        Assert.Equal(1, log.Count("hears nothing from the leader"));
        cluster.Network.ShouldDrop = static _ => false;
        await cluster.PublishedAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)] // It has fallen behind.
    public async Task It_asks_an_etcd_for_no_hash_until_it_has_caught_up(bool hasData)
    {
        await using var cluster = await BootstrapAsync();
        var requests = 0;
        cluster.Network.ServeHashRequest = (url, _) =>
        {
            if (url == RunningCluster.UrlOf("a"))
            {
                Interlocked.Increment(ref requests);
            }

            return Task.FromResult<RemoteHash?>(null);
        };
        cluster.Network.ShouldDrop = message => !hasData && message.Type == MessageType.Append;
        await StartLearnerAsync(cluster);
        await cluster.TickAsync(20);
        cluster.Network.ShouldDrop = static message => message.Type == MessageType.Append;
        await V3ReplicationTests.PutAsync(cluster, cluster["a"], "k", "v");

        await cluster.TickAsync(TicksOfAMinute);

        Assert.Equal(0, Volatile.Read(ref requests));
        cluster.Network.ShouldDrop = static _ => false;
        await cluster.TickUntilAsync(() => Volatile.Read(ref requests) > 0, "a comparison");
    }

    /// <summary>The network serves no status, so each member is an etcd to the other.</summary>
    private static Task<RunningCluster> BootstrapAsync() =>
        RunningCluster.BootstrapAsync(static options => options with { ServesV3 = true, AddsStandbyLearners = true }, "a");

    private static async Task<Member> StartLearnerAsync(RunningCluster cluster)
    {
        var added = cluster["a"].Changes.AddLearnerAsync([RunningCluster.UrlOf("b")], CancellationToken.None).AsTask();
        Assert.IsType<MembershipResult.Done>(await cluster.TickUntilDoneAsync(added));
        return await cluster.StartAsync("b", static options => options with
        {
            JoinsExisting = true,
            InitialCluster = [RunningCluster.InitialMemberOf("a"), RunningCluster.InitialMemberOf("b")],
        });
    }
}
