using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;

namespace Netcd.Raft.Tests.Cluster;

/// <summary>Member 1 of a cluster whose other members the test simulates; see <see cref="FakePeers"/>.</summary>
internal sealed class MemberUnderTest
{
    private readonly List<Message> _sent = [];

    private MemberUnderTest(RaftClusterOptions options, MemberDisk disk)
    {
        Member = new RaftMember(
            FakePeers.Self, options, disk, envelope => _sent.Add(envelope.Message), new NullClusterObserver());
        Member.Start();
    }

    public RaftMember Member { get; }

    public RaftNode Node => Member.Node;

    /// <summary>Creates a follower, one of voters 1..<paramref name="voterCount"/>, whose log has these terms.</summary>
    public static MemberUnderTest Of(int voterCount, RaftClusterOptions options, HardState state, params ulong[] terms)
    {
        var voters = Enumerable.Range(1, voterCount).Select(id => new MemberId((ulong)id));
        return Of(new Configuration { Voters = [.. voters] }, options, state, LogBuilder.OfTerms(terms));
    }

    public static MemberUnderTest Of(
        Configuration configuration, RaftClusterOptions options, HardState state, IReadOnlyList<Entry> entries)
    {
        var initial = new MemberSnapshot(EntryId.Zero, configuration, new DigestState());
        return new MemberUnderTest(options, new MemberDisk(initial, state, entries));
    }

    /// <summary>Creates a follower with an empty log in term 0.</summary>
    public static MemberUnderTest Of(int voterCount, RaftClusterOptions options) => Of(voterCount, options, new HardState());

    /// <summary>
    /// Creates a leader, elected unanimously in the term after the log's last. Its no-op entry is sent but not yet acknowledged.
    /// </summary>
    public static MemberUnderTest Leading(int voterCount, RaftClusterOptions options, params ulong[] terms)
    {
        var state = new HardState(terms.LastOrDefault(), MemberId.None, Commit: 0);
        var member = Of(voterCount, options, state, terms);
        member.BecomeLeader();
        return member;
    }

    /// <summary>Like <see cref="Leading"/>, but all followers have acknowledged the whole log.</summary>
    public static MemberUnderTest LeadingCaughtUp(int voterCount, RaftClusterOptions options, params ulong[] terms)
    {
        var member = Leading(voterCount, options, terms);
        member.AcknowledgeAll();
        return member;
    }

    /// <summary>Campaigns and is granted every vote.</summary>
    public void BecomeLeader()
    {
        Do(node => node.Campaign());
        foreach (var voter in Node.Configuration.Voters.Where(voter => voter != FakePeers.Self))
        {
            Step(FakePeers.VoteReply(voter, Node.Term, isGranted: true));
        }

        Assert.Equal(RaftRole.Leader, Node.Role);
    }

    /// <summary>Every other member acknowledges the whole log.</summary>
    public void AcknowledgeAll()
    {
        foreach (var progress in Node.Progress().Where(progress => progress.Id != FakePeers.Self))
        {
            Step(FakePeers.Ack(progress.Id, Node.Term, Node.Last.Index));
        }

        TakeSent();
    }

    /// <summary>Delivers a message and returns the messages sent as a result.</summary>
    public IReadOnlyList<Message> Step(Message message) => Do(node => node.Step(message));

    public IReadOnlyList<Message> Do(Action<RaftNode> call)
    {
        TakeSent();
        Member.Do(call);
        return TakeSent();
    }

    public IReadOnlyList<Message> Tick(int count)
    {
        List<Message> sent = [];
        for (var tick = 0; tick < count; tick++)
        {
            sent.AddRange(Do(node => node.Tick()));
        }

        return sent;
    }

    public IReadOnlyList<Message> Propose(string command) =>
        Do(node => Assert.True(node.Propose(System.Text.Encoding.UTF8.GetBytes(command))));

    /// <summary>The terms of the log on disk, starting at index 1.</summary>
    public IEnumerable<ulong> LogTerms => Member.Disk.Entries.Select(entry => entry.Term);

    private List<Message> TakeSent()
    {
        List<Message> sent = [.. _sent];
        _sent.Clear();
        return sent;
    }
}
