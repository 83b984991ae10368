using System.Buffers;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Server.Membership;
using Netcd.Server.Startup;
using Netcd.Store;

namespace Netcd.Server.Tests.Startup;

/// <summary>Whatever the membership was, one voter is left, and nobody was without a voter in between.</summary>
public class ChangesToBeAloneTests
{
    private const string Url = "http://one:2380";

    private static readonly MemberId Old = new(1);
    private static readonly MemberId Self = new(7);

    private static readonly MemberOptions Options = new() { Name = "n", DataDirectory = "/data", AdvertisePeerUrls = [Url] };

    [Theory]
    [InlineData(Dialect.Etcd34, Url)]
    [InlineData(Dialect.Etcd34, "http://elsewhere:2380")]
    [InlineData(Dialect.Etcd23, Url)]
    [InlineData(Dialect.Etcd23, "http://elsewhere:2380")]
    public void A_backup_takes_the_place_of_the_member_it_was_made_of(Dialect dialect, string oldUrl) =>
        AssertAlone(dialect, Recover(Change(ConfChangeType.AddMember, Old, oldUrl)));

    /// <summary>What netcd once wrote: the addition did not fit, and then the only voter was removed.</summary>
    [Fact]
    public void A_copy_that_was_left_without_any_voter_is_mended_by_doing_it_again()
    {
        var ruined = Recover(
            Change(ConfChangeType.AddMember, Old, Url),
            Change(ConfChangeType.AddMember, Self, Url),
            new ConfChange { Type = ConfChangeType.RemoveMember, Member = Old });
        Assert.Empty(ruined.Configuration.Voters);

        AssertAlone(Dialect.Etcd34, ruined);
    }

    [Fact]
    public void A_learner_that_an_etcd_moved_gets_a_vote_although_it_lost_its_mark() => AssertAlone(
        Dialect.Etcd34,
        Recover(
            Change(ConfChangeType.AddMember, Old, "http://elsewhere:2380"),
            Change(ConfChangeType.AddLearner, Self, "http://before:2380"),
            Change(ConfChangeType.UpdateMember, Self, Url)));

    [Fact]
    public void A_member_that_was_removed_is_told_how_to_go_on_and_its_directory_is_left_alone()
    {
        var removed = Recover(
            Change(ConfChangeType.AddMember, Old, "http://elsewhere:2380"),
            Change(ConfChangeType.AddMember, Self, Url),
            new ConfChange { Type = ConfChangeType.RemoveMember, Member = Self });

        var refusal = Assert.Throws<MemberStartException>(() => ChangesToBeAlone.Of(Options, Dialect.Etcd34, Self, removed));

        Assert.Contains("etcdctl backup --data-dir /data", refusal.Message, StringComparison.Ordinal);
    }

    private static void AssertAlone(Dialect dialect, RecoveredMembership recovered)
    {
        var (view, configuration) = recovered;
        foreach (var change in ChangesToBeAlone.Of(Options, dialect, Self, recovered))
        {
            var done = Assert.IsType<MembershipResult.Done>(MembershipRules.Judge(view, change));
            view = MembershipRules.After(view, change.Type, done.Member);
            configuration = configuration.With(change);
            Assert.NotEmpty(configuration.Voters);
        }

        Assert.Equal([Self], configuration.Voters);
        Assert.Equal(Url, Assert.Single(Assert.Single(view.Members.Values).PeerUrls));
    }

    private static RecoveredMembership Recover(params ConfChange[] changes) => RecoveredMembership.Of(
        new RaftState
        {
            HardState = new HardState(Term: 1, MemberId.None, Commit: (ulong)changes.Length),
            Entries = [.. changes.Select((change, position) => EntryOf(change, (ulong)position + 1))],
        },
        new KeyStore());

    private static ConfChange Change(ConfChangeType type, MemberId member, string url) => new()
    {
        Type = type,
        Member = member,
        Context = MemberJson.WriteContext(new MemberRecord { Id = member, PeerUrls = [url] }),
    };

    private static Entry EntryOf(ConfChange change, ulong index)
    {
        var data = new ArrayBufferWriter<byte>();
        ConfChangeCodec.Encode(data, change);
        return new Entry { Type = EntryType.ConfChange, Id = new EntryId(1, index), Data = data.WrittenMemory };
    }
}
