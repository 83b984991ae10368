using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Progress;
using Netcd.Raft.Roles;
using Netcd.Raft.Tests.Cluster;

namespace Netcd.Raft.Tests.Roles;

/// <summary>Messages from an earlier term.</summary>
public sealed class EarlierTermTests
{
    private const ulong Term = 3;

    /// <summary>Every message type that names a term, for a member in every role.</summary>
    public static TheoryData<RaftRole, MessageType> Messages
    {
        get
        {
            var messages = new TheoryData<RaftRole, MessageType>();
            foreach (var type in Enum.GetValues<MessageType>().Where(type => type != MessageType.ReadIndex))
            {
                messages.Add(RaftRole.Follower, type);
                messages.Add(RaftRole.Candidate, type);
                messages.Add(RaftRole.Leader, type);
            }

            return messages;
        }
    }

    [Theory, MemberData(nameof(Messages))]
    public void In_the_2_3_dialect_stale_messages_change_nothing_and_get_no_response(RaftRole role, MessageType type)
    {
        var member = InRole(role, RaftClusterOptions.Etcd23);
        var before = StateOf(member);

        Assert.Empty(member.Step(StaleMessage(type)));

        Assert.Equal(before, StateOf(member));
    }

    [Theory, MemberData(nameof(Messages))]
    public void In_the_3_4_dialect_stale_messages_change_nothing_and_only_leaders_and_pre_candidates_get_a_response(
        RaftRole role, MessageType type)
    {
        var member = InRole(role, RaftClusterOptions.Etcd34);
        var before = StateOf(member);

        var responses = member.Step(StaleMessage(type)).Select(response => (response.Type, response.Term, response.Reject));

        Assert.Equal(before, StateOf(member));
        Assert.Equal(
            type switch
            {
                MessageType.Append or MessageType.Heartbeat => [(MessageType.AppendResponse, Term, false)],
                MessageType.PreVote => [(MessageType.PreVoteResponse, Term, true)],
                _ => [],
            },
            responses);
    }

    /// <summary>Builds a stale message that would change the member's state if it were processed.</summary>
    private static Message StaleMessage(MessageType type) =>
        FakePeers.Append(FakePeers.Two, Term - 1, new EntryId(1, 1), commit: 1, terms: [2, 2]) with
        {
            Type = type,
            Snapshot = new SnapshotMetadata { Id = new EntryId(2, 9), Voters = [FakePeers.Self, FakePeers.Two, FakePeers.Three] },
        };

    private static MemberUnderTest InRole(RaftRole role, RaftClusterOptions options)
    {
        var state = new HardState(role == RaftRole.Follower ? Term : Term - 1, MemberId.None, Commit: 0);
        var member = MemberUnderTest.Of(voterCount: 3, options, state, terms: [1, 1]);
        if (role == RaftRole.Candidate)
        {
            member.Do(node => node.Campaign());
        }
        else if (role == RaftRole.Leader)
        {
            member.BecomeLeader();
        }

        Assert.Equal((role, Term), (member.Node.Role, member.Node.Term));
        return member;
    }

    private static (RaftRole Role, MemberId Leader, HardState State, string Log, string Progress) StateOf(MemberUnderTest member) =>
        (member.Node.Role,
            member.Node.Leader,
            member.Node.HardState,
            string.Join(' ', member.LogTerms),
            string.Join<MemberProgress>(' ', member.Node.Progress()));
}
