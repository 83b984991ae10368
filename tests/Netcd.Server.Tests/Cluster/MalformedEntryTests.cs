using Netcd.Mvcc.Commands;
using Netcd.Raft.Messages;
using Netcd.Server.Entries;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

public sealed class MalformedEntryTests
{
    private static readonly byte[] IdAsBytes = [0x0a, 1, (byte)'a'];

    [Fact]
    public async Task A_request_that_the_applier_cannot_decode_is_not_proposed()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a");
        var leader = await cluster.LeaderAsync();

        var result = await leader.Proposals.ProposeRequestAsync(EntryKind.LeaseRevoke, IdAsBytes, bytesMax: 1000, CancellationToken.None);

        Assert.Equal(new ProposalResult.Malformed("field 1 has wire type 2, expected 0"), result);
    }

    [Fact]
    public async Task Entries_of_an_older_proposer_have_the_same_outcome_on_every_member_and_at_a_replay()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        byte[] putWithGroup = [.. V3ReplicationTests.Put("k", "v").Span, 0x7b, 0x7c];
        await ForwardAsync(cluster, V3CommandCodec.Encode(requestId: 1, EntryKind.LeaseRevoke, IdAsBytes));
        await ForwardAsync(cluster, V3CommandCodec.Encode(requestId: 2, EntryKind.Put, putWithGroup));
        await cluster.TickUntilAsync(() => cluster.Members.All(HasOnlyThePut), "all members to apply the put");

        await cluster.CrashAsync("a", CrashKind.LoseUnsynced);
        await cluster.RestartAsync("a");

        await cluster.TickUntilAsync(() => cluster.Members.Count(HasOnlyThePut) == 3, "the replay");

        static bool HasOnlyThePut(Member member) => member.V3.Store.CurrentRevision == 2 && V3ReplicationTests.Read(member, "k") == "v";
    }

    [Fact]
    public async Task An_entry_of_an_unknown_kind_stops_the_member_with_its_reason()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        var leader = await cluster.LeaderAsync();

        await ForwardAsync(cluster, V3CommandCodec.Encode(requestId: 1, (EntryKind)50, request: []));

        var failure = await Assert.ThrowsAsync<EntryNotApplicableException>(() => leader.Completion);
        Assert.Contains("later version", failure.Message, StringComparison.Ordinal);
    }

    /// <summary>Replaces a follower's proposal on its way to the leader.</summary>
    private static async Task ForwardAsync(RunningCluster cluster, ReadOnlyMemory<byte> data)
    {
        var leader = await cluster.LeaderAsync();
        await cluster.PublishedAsync();
        var isForwarded = false;
        cluster.Network.Transform = message =>
        {
            isForwarded |= message.Type == MessageType.Propose;
            return message.Type == MessageType.Propose ? message with { Entries = [message.Entries[0] with { Data = data }] } : message;
        };
        var follower = cluster.Members.First(member => member != leader);
        _ = follower.Proposals.ProposeAsync(RunningMember.Put("/replaced", ""), CancellationToken.None).AsTask(); // It times out.
        await cluster.TickUntilAsync(() => isForwarded, "the proposal to be forwarded");
        cluster.Network.Transform = static message => message;
    }
}
