using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Proposals;
using Netcd.TestKit.Processes;

namespace Netcd.Server.Tests.Cluster;

public class QuorumReadTests
{
    [Theory]
    [InlineData(Dialect.Etcd34, true)]
    [InlineData(Dialect.Etcd34, false)]
    [InlineData(Dialect.Etcd23, true)]
    [InlineData(Dialect.Etcd23, false)]
    public async Task A_quorum_read_between_netcd_members_writes_nothing(Dialect dialect, bool atLeader)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = dialect }, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var reader = cluster.Members.First(member => member == leader == atLeader);
        await ReadAsync(cluster, reader); // In the 2.3 dialect the first read also goes through the log.
        await cluster.SettleAsync();
        var index = leader.Progress.CommitIndex;

        Assert.Null(await ReadAsync(cluster, reader));
        Assert.Null(await ReadAsync(cluster, reader));

        // The 2.3 dialect may add a periodic SYNC entry.
        Assert.InRange(leader.Progress.CommitIndex, index, dialect == Dialect.Etcd34 ? index : index + 1);
    }

    [Fact]
    public async Task A_reader_does_not_wait_for_an_earlier_request_and_its_response_serves_that_too()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        var requests = 0;
        cluster.Network.ShouldDrop = message =>
        {
            requests += message.Type == MessageType.ReadIndex ? 1 : 0;
            return message.Type == MessageType.ReadIndexResponse && requests <= 1;
        };
        var first = follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        await cluster.SettleAsync();
        Assert.False(first.IsCompleted);

        Assert.Null(await follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None)); // Without a tick.

        Assert.Null(await first);
        Assert.Equal(2, requests);
    }

    [Fact]
    public async Task A_late_response_serves_no_later_reader_and_requests_in_flight_are_bounded()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        var requests = 0;
        cluster.Network.ShouldDrop = message => message.Type == MessageType.ReadIndex && ++requests > 1;
        var first = follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        await Poll.UntilAsync("the first request", () => Volatile.Read(ref requests) == 1);
        List<Task<ProposalResult.Failed?>> later = [];
        for (var i = 0; i < 40; i++)
        {
            later.Add(follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask());
            await cluster.SettleAsync();
        }

        Assert.Null(await first);
        Assert.DoesNotContain(later, static read => read.IsCompleted);
        Assert.Equal(1 + 32, requests);
        cluster.Network.ShouldDrop = static _ => false;
        Assert.All(await cluster.TickUntilDoneAsync(Task.WhenAll(later)), Assert.Null);
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(5, false)]
    public async Task Among_three_voters_a_followers_read_needs_no_heartbeat(int voterCount, bool isServed)
    {
        await using var cluster = await RunningCluster.BootstrapAsync([.. "abcde".Take(voterCount).Select(static name => $"{name}")]);
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        var responses = 0;
        cluster.Network.ShouldDrop = message =>
        {
            responses += message.Type == MessageType.ReadIndexResponse ? 1 : 0;
            return message.Type == MessageType.Heartbeat;
        };

        var read = follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        await cluster.SettleAsync();

        Assert.Equal(isServed ? 1 : 0, responses);
        cluster.Network.ShouldDrop = static _ => false;
        Assert.Null(await cluster.TickUntilDoneAsync(read));
    }

    [Fact]
    public async Task Every_ReadIndex_request_has_a_unique_context_even_when_retried()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        List<string> contexts = [];
        var isCut = true;
        cluster.Network.ShouldDrop = message =>
        {
            if (message.Type == MessageType.ReadIndex)
            {
                contexts.Add(Convert.ToHexStringLower(message.Entries[0].Data.Span));
            }

            return message.Type == MessageType.ReadIndexResponse && isCut;
        };
        var read = follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        await cluster.TickAsync(5);
        isCut = false;

        Assert.Null(await cluster.TickUntilDoneAsync(read));
        Assert.Null(await ReadAsync(cluster, follower));

        Assert.InRange(contexts.Count, 4, int.MaxValue);
        Assert.Equal(contexts.Count, contexts.Distinct().Count());
    }

    [Fact]
    public async Task A_response_to_the_first_request_is_still_accepted_after_retries()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        ReadOnlyMemory<byte>? first = null;
        var isCut = true;
        cluster.Network.ShouldDrop = message =>
        {
            first ??= message.Type == MessageType.ReadIndex ? message.Entries[0].Data : null;
            return message.Type == MessageType.ReadIndexResponse && isCut;
        };
        cluster.Network.Transform = message => message.Type == MessageType.ReadIndexResponse
            ? message with { Entries = [message.Entries[0] with { Data = first!.Value }] } // Not null: the request has set it.
            : message;
        var read = follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        await cluster.TickAsync(5);
        Assert.False(read.IsCompleted);
        isCut = false;

        Assert.Null(await cluster.TickUntilDoneAsync(read));
    }

    [Fact]
    public async Task A_lagging_member_serves_a_read_once_it_has_caught_up()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        cluster.Network.ShouldDrop = message => message.To == follower.Id && message.Type == MessageType.Append;
        await cluster.PutAsync(leader, "/k", "new");

        var read = follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        await cluster.TickAsync(3);
        Assert.False(read.IsCompleted);
        cluster.Network.ShouldDrop = static _ => false;

        Assert.Null(await cluster.TickUntilDoneAsync(read));
        Assert.Equal("new", RunningCluster.Read(follower, "/k"));
    }

    [Fact]
    public async Task A_stale_leader_serves_a_read_only_once_it_has_the_newer_writes()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = Dialect.Etcd23 }, "a", "b", "c"); // In this dialect an isolated leader never steps down.
        var old = await cluster.LeaderAsync();
        await ReadAsync(cluster, old);
        cluster.Network.Isolate(old.Id);
        var other = cluster.Members.First(member => member != old);
        await cluster.TickUntilAsync(
            () => other.Progress.Leader != old.Id && other.Progress.Leader.Value != 0, "a new leader");
        await cluster.PutAsync(other, "/k", "new");

        var read = old.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        await cluster.TickAsync(20);
        Assert.False(read.IsCompleted);
        cluster.Network.Reconnect(old.Id);

        Assert.Null(await cluster.TickUntilDoneAsync(read));
        Assert.Equal("new", RunningCluster.Read(old, "/k"));
    }

    [Fact]
    public async Task A_new_leader_serves_reads_only_after_committing_an_entry_of_its_term()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var old = await cluster.LeaderAsync();
        await cluster.PutAsync(old, "/k", "new");
        cluster.Network.Isolate(old.Id);
        cluster.Network.ShouldDrop = static message => message.Type == MessageType.AppendResponse; // Keeps the new leader from committing.
        var others = cluster.Members.Where(member => member != old).ToArray();
        await cluster.TickUntilAsync(
            () => others.All(member => member.Progress.Leader != old.Id && member.Progress.Leader.Value != 0), "a new leader");

        var reads = others.Select(other => other.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask()).ToArray();
        await cluster.TickAsync(3);
        Assert.All(reads, read => Assert.False(read.IsCompleted));
        cluster.Network.ShouldDrop = static _ => false;

        Assert.All(await cluster.TickUntilDoneAsync(Task.WhenAll(reads)), Assert.Null);
        Assert.All(others, other => Assert.Equal("new", RunningCluster.Read(other, "/k")));
    }

    [Fact]
    public async Task A_read_survives_a_change_of_the_leader()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var old = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != old);
        cluster.Network.Isolate(old.Id);

        var read = follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();

        Assert.Null(await cluster.TickUntilDoneAsync(read));
        Assert.NotEqual(old.Id, follower.Progress.Leader);
    }

    [Theory]
    [InlineData(Dialect.Etcd34)]
    [InlineData(Dialect.Etcd23)]
    public async Task If_the_leader_ignores_ReadIndex_waiting_readers_share_one_log_entry(Dialect dialect)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = dialect }, "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        var (entries, isCut) = (0, true);
        cluster.Network.ShouldDrop = message =>
        {
            entries += message.Type == MessageType.Propose && !isCut ? 1 : 0;
            return message.Type == MessageType.ReadIndex || (message.Type == MessageType.Propose && isCut);
        };

        var first = follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask();
        await cluster.TickAsync(15);
        Assert.False(first.IsCompleted);
        var others = Enumerable.Range(0, 100)
            .Select(_ => follower.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask()).ToArray();
        isCut = false;

        Assert.Null(await cluster.TickUntilDoneAsync(first));
        Assert.All(await cluster.TickUntilDoneAsync(Task.WhenAll(others)), Assert.Null);
        Assert.Equal(1, entries); // The retry for the first reader serves all.
    }

    [Fact]
    public async Task ReadIndex_is_used_again_once_the_leader_responds_to_it()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        cluster.Network.ShouldDrop = static message => message.Type == MessageType.ReadIndex;
        await ReadAsync(cluster, follower);
        cluster.Network.ShouldDrop = static _ => false;
        await cluster.TickAsync(1);
        await ReadAsync(cluster, follower);
        await cluster.SettleAsync();
        var index = leader.Progress.CommitIndex;

        Assert.Null(await ReadAsync(cluster, follower));

        Assert.Equal(index, leader.Progress.CommitIndex);
    }

    [Fact]
    public async Task Without_a_quorum_a_read_times_out()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        foreach (var other in cluster.Members.Where(member => member != leader))
        {
            cluster.Network.Isolate(other.Id);
        }

        Assert.NotNull(await ReadAsync(cluster, leader));
        Assert.False(await cluster.TickUntilDoneAsync(
            leader.IsHealthyAsync(TimeSpan.FromSeconds(1), CancellationToken.None)));
    }

    private static Task<ProposalResult.Failed?> ReadAsync(RunningCluster cluster, Member member) =>
        cluster.TickUntilDoneAsync(member.Proposals.ConfirmLeadershipAsync(CancellationToken.None).AsTask());
}
